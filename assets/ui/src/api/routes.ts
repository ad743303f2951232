/** What each route takes and returns, according to the OpenAPI document. */
import type { paths } from "./schema";

export type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
export type ParamValue = string | number | boolean | undefined | null;

/** The routes that have this method. */
export type Route<M extends Method> = {
  [R in keyof paths]: paths[R][Lowercase<M>] extends object ? R : never;
}[keyof paths];

type Operation<M extends Method, R extends keyof paths> = paths[R][Lowercase<M>];
type Json<Message> = Message extends { content: { "application/json": infer Body } } ? Body : undefined;

type Success<Op> = Op extends { responses: infer All }
  ? Json<All[keyof All & (200 | 201 | 202 | 204)]>
  : never;
export type ResponseOf<M extends Method, R extends keyof paths> = Success<Operation<M, R>>;

type Input<Op> = Op extends { parameters: { path?: unknown; query?: infer Query }; requestBody?: infer Body }
  ? Pick<Op["parameters"], "path"> & {
      /** All are sent as text, so only their names are checked. */
      params?: [Query] extends [undefined] ? never : { [Name in keyof Query]?: ParamValue };
      /** The generated types require even the fields that have defaults. */
      body?: Partial<Json<Body>>;
    }
  : never;
export type RequestOf<M extends Method, R extends keyof paths> = Input<Operation<M, R>>;

type Collection<R> = R extends `/api/v1/${infer Name}/{name}` ? Name : never;
/** A kind of declared objects, as its routes name it. */
export type Plural = Collection<Route<"PUT">>;
