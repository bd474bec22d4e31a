/**
 * The latency map: a canvas with one dot per member, on which the distance between two dots
 * represents their RTT. It is redrawn only after a change or during an animation.
 *
 * `latency-plane.ts` positions the members and `overlap-removal.ts` separates their dots.
 */
import type { Coordinate } from "@x/vivaldi";
import { isMeasured, type MemberView } from "../model/member-view.ts";
import { DotLayout, drawOrder } from "./dot-layout.ts";
import { groupsOf, waitingGroup, type DotGroup } from "./dot-groups.ts";
import { makeSprites, readColours, type MapColours } from "./dot-sprites.ts";
import { LatencyPlane, type Place } from "./latency-plane.ts";
import {
  drawGroups,
  drawNames,
  drawPulse,
  drawRings,
  drawScale,
  type DrawContext,
  type Pulse,
} from "./map-drawing.ts";
import { MapViewport, type Size } from "./map-viewport.ts";
import type { MemberDot } from "./member-dot.ts";

const FADE_IN_MS = 400;
/** Every dot is labelled in clusters up to this size. */
const NAMED_MEMBERS_LIMIT = 40;
const PULSE_LIMIT = 60;
const ZOOM_STEP = 1.5;
/** A dot counts as in view if it is this far from each edge, so that its label fits too. */
const LABEL_ROOM_PX = 28;
/**
 * A new member is placed on the map once its network coordinate has converged, which means that the
 * coordinate's error estimate is within a limit. The limit is this value or twice the median error
 * of all members, whichever is higher.
 */
const SETTLED_ERROR = 0.5;
/**
 * Dots within this distance of each other are treated as one group, such as a data centre. Small
 * clusters use a larger distance.
 */
const GROUP_MAX_GAP_PX = 8;

export class MemberMap {
  /**
   * Whether the members are arranged in a circle. This is the fallback while too few members have a
   * usable network coordinate.
   */
  isCircle = true;
  /** The label of each member, such as `web-1`, keyed by full member name. */
  labels: ReadonlyMap<string, string> = new Map();
  readonly view = new MapViewport();
  readonly field = new DotLayout();
  readonly #canvas: HTMLCanvasElement;
  /**
   * An offscreen canvas that caches everything except the pulse animations, so that a pulse does
   * not require redrawing thousands of dots in every frame.
   */
  readonly #cachedLayer = document.createElement("canvas");
  readonly #plane = new LatencyPlane();
  readonly #reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  #members: ReadonlyMap<string, MemberView> = new Map();
  #places: ReadonlyMap<string, Place> = new Map();
  #groups: readonly DotGroup[] = [];
  #colours: MapColours;
  #sprites: ReturnType<typeof makeSprites> | undefined;
  #spriteRadius = 0;
  #pulses: Pulse[] = [];
  #chosen: string | undefined;
  #localName: string | undefined;
  /** The size of the canvas in CSS pixels. */
  #size: Size = { width: 0, height: 0 };
  #isArranged = false;
  #isCacheValid = false;
  #arrangedCount = 0;
  #frame: number | undefined;
  #lastFrameMs = 0;

  constructor(canvas: HTMLCanvasElement) {
    this.#canvas = canvas;
    this.#colours = readColours(canvas);
  }

  get chosen(): string | undefined {
    return this.#chosen;
  }

  /**
   * Updates the map. Call this after every member change, even if `members` is the same object.
   *
   * @param clusterMs - the current time on the cluster's clock, which is virtual in a simulation.
   *   It is used to limit how often the layout is recomputed.
   */
  show(
    members: ReadonlyMap<string, MemberView>,
    localName: string | undefined,
    clusterMs: number,
  ): void {
    const nowMs = performance.now();
    this.#members = members;
    this.#localName = localName;
    const failed = this.field.update(members, nowMs);
    for (const dot of failed.slice(0, PULSE_LIMIT)) {
      this.#pulse({ x: dot.x, y: dot.y, maxRadius: 26, colour: "failed", startMs: nowMs });
    }
    const isSameCount = this.#arrangedCount === members.size;
    if (this.#place(clusterMs) || !isSameCount) this.#isArranged = false;
    this.redraw();
  }

  choose(name: string | undefined): void {
    if (this.#chosen === name) return;
    this.#chosen = name;
    this.#revealChosen();
    this.redraw();
  }

  /** Zooms in on the selected member if it is in view, or else on the one nearest to the centre. */
  zoomIn(): void {
    if (!this.#isArranged) this.#arrange();
    const { field, view } = this;
    const [x, y] = [this.#size.width / 2, this.#size.height / 2];
    const chosen = field.dots.get(this.#chosen ?? "");
    const nearest = field.nearest(x - view.offsetX, y - view.offsetY, Infinity);
    const dot = chosen !== undefined && this.#isInView(chosen) ? chosen : nearest;
    if (dot !== undefined) view.centre(dot.targetX, dot.targetY, this.#size);
    view.zoom(ZOOM_STEP, x, y);
    this.rearrange();
  }

  zoomOut(): void {
    this.view.zoom(1 / ZOOM_STEP, this.#size.width / 2, this.#size.height / 2);
    this.rearrange();
  }

  /** Animates a ring that expands from the local member, to show that a user event is spreading. */
  pulseFromLocalMember(): void {
    const dot = this.field.dots.get(this.#localName ?? "");
    if (dot === undefined) return;
    const { height, width } = this.#size;
    const maxRadius = Math.hypot(width, height) * 0.6;
    this.#pulse({ x: dot.x, y: dot.y, maxRadius, colour: "accent", startMs: performance.now() });
  }

  /** Resets pan and zoom so that all members are in view. */
  fit(): void {
    this.view.isFitted = true;
    this.rearrange();
  }

  /** Caches the canvas size after a resize, because reading it in every frame would be slow. */
  resize(): void {
    this.#size = { width: this.#canvas.clientWidth, height: this.#canvas.clientHeight };
    this.#revealChosen();
    this.rearrange();
  }

  /** Schedules a new dot layout after the viewport has changed. */
  rearrange(): void {
    this.#isArranged = false;
    this.redraw();
  }

  /** Refreshes colours and sprites after the colour scheme or screen resolution has changed. */
  recolour(): void {
    this.#colours = readColours(this.#canvas);
    this.#sprites = undefined;
    this.redraw();
  }

  redraw(): void {
    this.#isCacheValid = false;
    this.#nextFrame();
  }

  close(): void {
    if (this.#frame !== undefined) cancelAnimationFrame(this.#frame);
  }

  /** Returns the dot at or near this canvas position, if there is one. */
  at(x: number, y: number): MemberDot | undefined {
    const { offsetX, offsetY } = this.view;
    return this.field.nearest(x - offsetX, y - offsetY, Math.max(12, this.field.radius * 2));
  }

  /** Returns the starting dot for keyboard navigation, preferring the local member. */
  first(): MemberDot | undefined {
    const { dots } = this.field;
    return dots.get(this.#localName ?? "") ?? dots.values().next().value;
  }

  #revealChosen(): void {
    const dot = this.field.dots.get(this.#chosen ?? "");
    if (dot === undefined || this.view.isFitted) return;
    if (!this.#isArranged) this.#arrange();
    if (!this.#isInView(dot)) this.view.centre(dot.targetX, dot.targetY, this.#size);
  }

  #isInView({ targetX, targetY }: MemberDot): boolean {
    const [x, y] = [targetX + this.view.offsetX, targetY + this.view.offsetY];
    return Math.min(x, y, this.#size.width - x, this.#size.height - y) >= LABEL_ROOM_PX;
  }

  #pulse(pulse: Pulse): void {
    if (this.#reducedMotion.matches || this.#pulses.length >= PULSE_LIMIT) return;
    this.#pulses.push(pulse);
    this.#nextFrame();
  }

  #nextFrame(): void {
    this.#frame ??= requestAnimationFrame((nowMs) => this.#draw(nowMs));
  }

  /** Updates the members' positions and returns whether any changed. */
  #place(clusterMs: number): boolean {
    const coordinates = this.#usableCoordinates();
    const wasCircle = this.isCircle;
    this.isCircle = coordinates.size < Math.max(2, this.#members.size / 2);
    if (this.isCircle) {
      if (wasCircle && this.#places.size === this.#members.size) return false;
      this.#places = inCircle([...this.#members.keys()]);
      return true;
    }
    const hasMoved = this.#plane.update(coordinates, clusterMs);
    this.#places = this.#plane.places;
    return hasMoved || wasCircle;
  }

  /**
   * Returns the network coordinates to lay out, by member name. A new member is left out until its
   * coordinate has converged, because its dot would otherwise wander across the map.
   */
  #usableCoordinates(): ReadonlyMap<string, Coordinate> {
    const measured = [...this.#members].flatMap(([name, { coordinate }]) =>
      isMeasured(coordinate) ? [[name, coordinate] as const] : [],
    );
    const errors = measured.map(([, { error }]) => error).toSorted((one, other) => one - other);
    const median = errors[errors.length >> 1] ?? 0;
    const errorLimit = Math.max(SETTLED_ERROR, 2 * median);
    return new Map(
      measured.filter(([name, { error }]) => error <= errorLimit || this.#plane.places.has(name)),
    );
  }

  #arrange(): void {
    this.#isArranged = true;
    this.#arrangedCount = this.#members.size;
    const dots = [...this.field.dots.values()];
    const waiting = dots.filter(({ name }) => !this.#places.has(name));
    const unmeasuredPlace = placeRightOfCluster(this.#places);
    const places = [...this.#places.values(), ...(waiting.length === 0 ? [] : [unmeasuredPlace])];
    const placeOf = (name: string): Place => this.#places.get(name) ?? unmeasuredPlace;
    // `maxGapPx` is the distance within which dots are treated as one group. It is larger in small
    // clusters, where the dots of one group lie further apart.
    const maxGapPx = Math.max(GROUP_MAX_GAP_PX, 300 / Math.sqrt(dots.length));
    const arrange = (): void => this.field.arrange(placeOf, this.view.scale, this.#size, maxGapPx);
    if (this.view.isFitted) this.view.fit(places, this.#size);
    arrange();
    if (this.view.isFitted) {
      // Fit again, because moving overlapping dots apart has made large groups wider than the first
      // fit allowed for.
      this.view.fit(places, this.#size, this.field.overlapPadding());
      arrange();
    }
    const measured = dots.filter(({ name }) => this.#places.has(name));
    const hasNames = this.isCircle || dots.length <= NAMED_MEMBERS_LIMIT;
    this.#groups = hasNames ? [] : groupsOf(measured, maxGapPx);
    if (waiting.length > 0) this.#groups = [...this.#groups, waitingGroup(waiting)];
  }

  #draw(nowMs: number): void {
    this.#frame = undefined;
    const { height, width } = this.#size;
    if (width === 0 || height === 0) return;
    const elapsedMs = Math.min(100, Math.max(1, nowMs - this.#lastFrameMs));
    this.#lastFrameMs = nowMs;
    const ratio = devicePixelRatio;
    const size = { width: Math.round(width * ratio), height: Math.round(height * ratio) };
    const context = this.#canvas.getContext("2d");
    const cacheContext = this.#cachedLayer.getContext("2d");
    if (context === null || cacheContext === null) return;
    if (this.#canvas.width !== size.width || this.#canvas.height !== size.height) {
      Object.assign(this.#canvas, size);
      Object.assign(this.#cachedLayer, size);
      this.#isCacheValid = false;
    }
    const { view } = this;
    const picture: DrawContext = { context, colours: this.#colours, view, size: this.#size };
    if (!this.#isCacheValid) {
      cacheContext.setTransform(ratio, 0, 0, ratio, 0, 0);
      cacheContext.clearRect(0, 0, width, height);
      this.#isCacheValid = !this.#drawCachedLayer(
        { ...picture, context: cacheContext },
        elapsedMs,
        nowMs,
      );
    }
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.clearRect(0, 0, width, height);
    context.drawImage(this.#cachedLayer, 0, 0, width, height);
    this.#pulses = this.#pulses.filter((pulse) => drawPulse(picture, pulse, nowMs));
    if (!this.#isCacheValid || this.#pulses.length > 0) this.#nextFrame();
  }

  /**
   * Draws everything except the pulse animations onto the offscreen canvas. Returns true if a dot
   * is still moving or fading in, and so needs another frame.
   */
  #drawCachedLayer(picture: DrawContext, elapsedMs: number, nowMs: number): boolean {
    if (!this.#isArranged) this.#arrange();
    const isMoving = this.field.advance(elapsedMs, this.#reducedMotion.matches);
    const chosen = this.field.dots.get(this.#chosen ?? "");
    const hasRings = chosen !== undefined && !this.isCircle && this.#places.has(chosen.name);
    if (hasRings) drawRings(picture, chosen);
    const isFading = this.#drawDots(picture, nowMs);
    // The rings' labels replace those of the groups, except the one that says a position is not real.
    drawGroups(picture, hasRings ? this.#groups.filter((each) => each.isWaiting) : this.#groups);
    this.#drawMarks(picture, chosen);
    if (!this.isCircle) drawScale(picture);
    return isMoving || isFading;
  }

  /** Draws the dots and returns whether any is still fading in. */
  #drawDots({ context, view, size }: DrawContext, nowMs: number): boolean {
    const { radius } = this.field;
    if (this.#sprites === undefined || this.#spriteRadius !== radius) {
      this.#sprites = makeSprites(this.#colours, radius, devicePixelRatio);
      this.#spriteRadius = radius;
    }
    let isFading = false;
    for (const condition of drawOrder) {
      const { half, image } = this.#sprites[condition];
      for (const dot of this.field.dots.values()) {
        if (dot.member.condition !== condition) continue;
        const x = dot.x + view.offsetX;
        const y = dot.y + view.offsetY;
        if (x < -half || y < -half || x > size.width + half || y > size.height + half) continue;
        const age = this.#reducedMotion.matches ? 1 : (nowMs - dot.appearedMs) / FADE_IN_MS;
        if (age < 1) {
          context.globalAlpha = Math.max(0, age);
          isFading = true;
        }
        context.drawImage(image, x - half, y - half, half * 2, half * 2);
        if (age < 1) context.globalAlpha = 1;
      }
    }
    return isFading;
  }

  #drawMarks(picture: DrawContext, chosen: MemberDot | undefined): void {
    const { context, colours, view } = picture;
    const { radius, dots } = this.field;
    const local = dots.get(this.#localName ?? "");
    const circle = (dot: MemberDot, distance: number, width: number, colour: string): void => {
      context.strokeStyle = colour;
      context.lineWidth = width;
      context.beginPath();
      context.arc(dot.x + view.offsetX, dot.y + view.offsetY, radius + distance, 0, 2 * Math.PI);
      context.stroke();
    };
    if (local !== undefined) circle(local, 3, 1.5, colours.accent);
    if (chosen !== undefined) circle(chosen, 5, 2.5, colours.ink);
    const all = [...dots.values()];
    const named = all.filter(({ member }) => member.condition === "failed");
    if (named.length > 12) named.length = 0;
    if (local !== undefined) named.unshift(local);
    if (chosen !== undefined) named.unshift(chosen);
    if (all.length <= NAMED_MEMBERS_LIMIT) named.push(...all);
    drawNames(picture, [...new Set(named)], all, { radius, labels: this.labels });
  }
}

function inCircle(names: readonly string[]): ReadonlyMap<string, Place> {
  return new Map(
    names.toSorted().map((name, index): [string, Place] => {
      const angle = (index / names.length) * 2 * Math.PI - Math.PI / 2;
      return [name, { x: Math.cos(angle), y: Math.sin(angle) }];
    }),
  );
}

/** Returns a position to the right of the cluster, for members whose RTTs are unknown. */
function placeRightOfCluster(places: ReadonlyMap<string, Place>): Place {
  let [left, right, top, bottom] = [Infinity, -Infinity, Infinity, -Infinity];
  for (const { x, y } of places.values()) {
    left = Math.min(left, x);
    right = Math.max(right, x);
    top = Math.min(top, y);
    bottom = Math.max(bottom, y);
  }
  return { x: right + Math.max(1, (right - left) * 0.4), y: (top + bottom) / 2 };
}
