/**
 * The coordinate that each direct ack contains.
 *
 * One version byte, then a record of floats that take eight bytes each.
 *
 * Source: Serf specification §16 rule 4.
 */
import { WireError } from "@x/swim/wire";
import { float, list, MsgpackReader, MsgpackWriter, record } from "@x/swim/wire/internal";
import type { Coordinate } from "@x/vivaldi";

/** The only version so far. Source: Serf specification §16 rule 4. */
const PING_VERSION = 1;

/**
 * How many dimensions are decoded at most. Members of a Serf cluster use 8. Any other number is
 * refused later with its own reason, when the coordinate is used.
 */
export const COORDINATE_DIMENSION_LIMIT = 64;

const coordinateFormat = record<Coordinate>({
  vector: ["Vec", list(float, COORDINATE_DIMENSION_LIMIT, "dimensions")],
  error: ["Error", float],
  adjustment: ["Adjustment", float],
  height: ["Height", float],
});

const writer = new MsgpackWriter();

/** Encodes the payload of an ack. */
export function encodePingPayload(coordinate: Coordinate): Uint8Array {
  writer.reset();
  writer.writeByte(PING_VERSION);
  coordinateFormat.write(writer, coordinate);
  return writer.finish();
}

/** It may have any float, which the client checks. @throws {WireError} `unknown-type`, … */
export function decodePingPayload(bytes: Uint8Array): Coordinate {
  const version = bytes[0];
  if (version === undefined)
    throw new WireError("empty", "the ping payload is missing its version");
  if (version !== PING_VERSION) {
    throw new WireError("unknown-type", `ping version ${version} is unknown`);
  }
  return coordinateFormat.read(new MsgpackReader(bytes, 1));
}
