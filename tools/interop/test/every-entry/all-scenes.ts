/** Every scene: the longest first. */
import { agentScenes } from "./agent-scenes.ts";
import { commandScenes } from "./command-scenes.ts";
import { detectionScene } from "./detection-scene.ts";
import { gatewayScenes } from "./gateway-scenes.ts";
import { rpcScene } from "./rpc-scene.ts";
import type { Scene } from "./scene.ts";
import type { Form } from "./stage.ts";
import { timeScenes } from "./time-scenes.ts";

export const bothForms: readonly Form[] = ["file", "flags"];
export const scenes: readonly Scene[] = [
  ...timeScenes,
  detectionScene,
  rpcScene,
  ...agentScenes,
  ...gatewayScenes,
  ...commandScenes,
];
