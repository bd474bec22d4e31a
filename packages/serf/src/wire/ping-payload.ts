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
 * The maximum number of dimensions decoded. Serf uses 8, and the coordinate client later rejects
 * any other count with a more specific error.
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

/**
 * Decodes the payload of an ack. Validating the floats is left to the coordinate client.
 * @throws {WireError} if the version is unknown or the payload is malformed.
 */
export function decodePingPayload(bytes: Uint8Array): Coordinate {
  const version = bytes[0];
  if (version === undefined)
    throw new WireError("empty", "the ping payload is missing its version");
  if (version !== PING_VERSION) {
    throw new WireError("unknown-type", `ping version ${version} is unknown`);
  }
  return coordinateFormat.read(new MsgpackReader(bytes, 1));
}
