import { expect, it } from "vitest";
import { realAgent } from "../support/real-agent.ts";

it("serf versions shows each member's version, and counts the members on it", async () => {
  const { serf, address } = await realAgent("a");

  const json = await serf(["versions", "-format=json"]);
  const text = await serf(["versions"]);

  const { members } = JSON.parse(json.stdout) as {
    members: [{ program: string; version: string }];
  };
  expect(members).toMatchObject([
    { name: "a", addr: address, version: expect.stringMatching(/^\d+\.\d+\.\d+/) as string },
  ]);
  const [{ program, version }] = members;
  expect(text.stdout.split("\n")).toEqual([
    expect.stringContaining(`a  ${address}  ${program}  ${version}`),
    "",
    expect.stringContaining(`1  ${program} ${version}`),
    "",
  ]);
});
