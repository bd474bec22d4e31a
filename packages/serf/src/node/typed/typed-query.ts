/** A query whose question and answers are values. */
import { argumentKinds, checkArgument, checkOptions } from "../../core/arguments.ts";
import { REFUSAL } from "../../queries/reply.ts";
import type { QueryEvent } from "../../serf-event.ts";
import type { QueryAnswer, QueryOptions, RunningQuery, RunningSerf } from "../running-serf.ts";
import { decodeValue, encodeValue, type Parse } from "./payload-value.ts";
import { problemOf, problemWarner, type ProblemOptions } from "./problems.ts";
import { receivedValues, type ReceiveOptions } from "./received-values.ts";

/** The answer of one member. */
export interface TypedAnswer<Answer> {
  readonly from: string;
  readonly value: Answer;
}

/** A running query. Iterate it to get the answers. Acks are not among them. */
export interface TypedAnswers<Answer>
  extends
    AsyncIterable<TypedAnswer<Answer>>,
    Pick<RunningQuery, "expected" | "missing" | "close"> {}

/** The name and types of a query. It can be used with any member. */
export interface TypedQuery<Question, Answer> {
  readonly name: string;
  /** @throws as `query`; and for a value that is not plain data. */
  ask(
    serf: Pick<RunningSerf, "query">,
    question: Question,
    options?: QueryOptions & ProblemOptions,
  ): TypedAnswers<Answer>;
  /**
   * Answers the queries of this name from now on. One slow answer does not delay the others.
   *
   * @returns resolves when the member is closed; rejects with `signal.reason` if that aborts.
   */
  answer(
    serf: Pick<RunningSerf, "events">,
    respond: (question: Question, event: QueryEvent) => Answer | Promise<Answer>,
    options?: ReceiveOptions,
  ): Promise<void>;
}

/** How many calls of one `respond` may run at the same time. Further queries get no answer. */
const RUNNING_ANSWER_LIMIT = 1_024;

/**
 * Declares a query.
 *
 * @param options - check received values. Without them, the others are trusted to keep to the types.
 *
 * @example
 * const load = defineQuery<void, number>("load");
 * void load.answer(serf, () => loadavg()[0]);
 * for await (const { from, value } of load.ask(serf, undefined)) console.log(from, value);
 */
export function defineQuery<Question, Answer>(
  name: string,
  options: { readonly parseQuestion?: Parse<Question>; readonly parseAnswer?: Parse<Answer> } = {},
): TypedQuery<Question, Answer> {
  const { callback, text } = argumentKinds;
  checkArgument("name of the query", name, text);
  checkOptions("defineQuery", options, { parseQuestion: callback, parseAnswer: callback });
  const warn = problemWarner();
  const declared = { kind: "query", name, parse: options.parseQuestion, warn } as const;

  async function* decoded(answers: AsyncIterable<QueryAnswer>, onProblem: typeof warn) {
    for await (const answer of answers) {
      if (answer.kind !== "response") continue;
      const { from } = answer;
      let value: Answer;
      try {
        value = decodeValue(answer.payload, options.parseAnswer);
      } catch (error) {
        onProblem(problemOf("undecodable", { name, from }, error));
        continue;
      }
      yield { from, value };
    }
  }

  return {
    name,
    ask(serf, question, { onProblem = warn, ...asking } = {}) {
      const query = serf.query(name, encodeValue(question), asking);
      return {
        expected: query.expected,
        missing: () => query.missing(),
        close: () => query.close(),
        [Symbol.asyncIterator]: () => decoded(query, onProblem),
      };
    },
    async answer(serf, respond, reading = {}) {
      checkArgument("respond", respond, callback);
      const queries = receivedValues<QueryEvent, Question>(serf, declared, reading);
      const { onProblem = warn } = reading;
      let runningCount = 0;
      const answerOne = async (question: Question, event: QueryEvent): Promise<void> => {
        runningCount += 1;
        try {
          if (runningCount > RUNNING_ANSWER_LIMIT) {
            throw new RangeError(`${RUNNING_ANSWER_LIMIT} queries are being answered already`);
          }
          event.respond(encodeValue(await respond(question, event)));
        } catch (error) {
          const problem = problemOf("unanswered", { name, from: event.sourceNode }, error);
          // The reference's words call every query a key query. Only its clients need them.
          onProblem({ ...problem, message: problem.message.replace(`${REFUSAL} `, "") });
        } finally {
          runningCount -= 1;
        }
      };
      for await (const { value, event } of queries) void answerOne(value, event);
    },
  };
}
