declare module "hashring" {
  class HashRing {
    constructor(names: string[]);
    get(key: string): string;
  }
  export = HashRing;
}
