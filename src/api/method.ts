// Encodes and decodes the messages of the API for a client, by walking the schema (protobuf.dev/programming-guides/encoding). proto.ts has
// protobufjs compile code for them instead, which is faster for an agent, but takes longer than a whole command of clusterctl. Both give the
// same values (test/unit/cli/method.test.ts).
import type { IEnum, IField, IMapField, INamespace, IService, IType, Long, Reader, Writer } from 'protobufjs';
import protobuf from 'protobufjs/minimal.js';
import { schema } from './schema.ts';

type Message = Record<string, unknown>;

const packageName = 'clusteros.v1';
const inside = (namespace: INamespace | undefined) => namespace?.nested ?? {};
const clusteros = inside(schema).clusteros as INamespace;
const version1 = inside(clusteros).v1 as INamespace;
/** The services, messages and enums, by name. */
export const declared = inside(version1);

const wire = { varint: 0, fixed64: 1, delimited: 2 };
/** The wire type and the default of each scalar type that the API uses. Reader and Writer have a method of each name. */
const scalars = {
  bool: [wire.varint, false],
  int32: [wire.varint, 0],
  uint32: [wire.varint, 0],
  sint32: [wire.varint, 0],
  int64: [wire.varint, 0],
  uint64: [wire.varint, 0],
  sint64: [wire.varint, 0],
  double: [wire.fixed64, 0],
  string: [wire.delimited, ''],
  bytes: [wire.delimited, Buffer.alloc(0)],
} as const;

const isScalar = (type: string): type is keyof typeof scalars => Object.hasOwn(scalars, type);
const enumOf = (type: string) => (declared[type] as IEnum | undefined)?.values;
const fieldsOf = (type: string) => (declared[type] as IType).fields;
const isMap = (field: IField): field is IMapField => 'keyType' in field;
const isOptional = (field: IField) => field.options?.proto3_optional === true;
/** On the wire, a map is a list of such messages. */
const entryFields = ({ keyType, type }: IMapField) => ({
  key: { id: 1, type: keyType },
  value: { id: 2, type },
});

function wireTypeOf(type: string): number {
  if (isScalar(type)) return scalars[type][0];
  return enumOf(type) ? wire.varint : wire.delimited;
}

function writeValue(writer: Writer, id: number, type: string, value: unknown): void {
  writer.uint32((id << 3) | wireTypeOf(type));
  const values = enumOf(type);
  if (isScalar(type)) writer[type](value as never);
  else if (values) writer.int32(values[value as string] ?? 0);
  else writeFields(writer.fork(), fieldsOf(type), value as Message).ldelim();
}

function writeFields(writer: Writer, fields: IType['fields'], message: Message): Writer {
  for (const [name, field] of Object.entries(fields)) {
    const given = message[name];
    if (given === undefined || given === null) continue;
    if (isMap(field))
      for (const [key, value] of Object.entries(given)) {
        writer.uint32((field.id << 3) | wire.delimited);
        writeFields(writer.fork(), entryFields(field), { key, value }).ldelim();
      }
    else
      for (const value of field.rule === 'repeated' ? (given as unknown[]) : [given])
        writeValue(writer, field.id, field.type, value);
  }
  return writer;
}

/** A value that a newer agent has added stays a number. */
function enumWord(type: string, number: number): string | number {
  return Object.entries(enumOf(type) ?? {}).find(([, each]) => each === number)?.[0] ?? number;
}

function readValue(reader: Reader, type: string): unknown {
  if (type === 'uint64' || type === 'int64' || type === 'sint64')
    return protobuf.util.LongBits.from(reader[type]() as Long).toNumber(type === 'uint64');
  if (isScalar(type)) return reader[type]();
  return enumOf(type) ? enumWord(type, reader.int32()) : readFields(reader.bytes(), fieldsOf(type));
}

/** A list of numbers is usually packed into one field. */
function readItems(reader: Reader, type: string, wireType: number): unknown[] {
  if (wireType === wireTypeOf(type)) return [readValue(reader, type)];
  const packed = protobuf.Reader.create(reader.bytes());
  const items: unknown[] = [];
  while (packed.pos < packed.len) items.push(readValue(packed, type));
  return items;
}

function defaultsOf(fields: IType['fields']): Message {
  const all = Object.entries(fields).toSorted(([, a], [, b]) => a.id - b.id);
  const message: Message = {};
  for (const [name, field] of all) if (field.rule === 'repeated') message[name] = [];
  for (const [name, field] of all) if (isMap(field)) message[name] = {};
  for (const [name, field] of all) {
    if (name in message || isOptional(field)) continue;
    if (isScalar(field.type)) message[name] = scalars[field.type][1];
    else message[name] = enumOf(field.type) ? enumWord(field.type, 0) : null;
  }
  return message;
}

function readFields(bytes: Uint8Array, fields: IType['fields']): Message {
  const reader = protobuf.Reader.create(bytes);
  const byId = new Map(Object.entries(fields).map(each => [each[1].id, each]));
  const message = defaultsOf(fields);
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const [name = '', field] = byId.get(tag >>> 3) ?? [];
    if (!field) reader.skipType(tag & 7);
    else if (isMap(field)) {
      const { key, value } = readFields(reader.bytes(), entryFields(field));
      if (key !== '__proto__') (message[name] as Message)[key as string] = value;
    } else if (field.rule === 'repeated')
      for (const item of readItems(reader, field.type, tag & 7)) (message[name] as unknown[]).push(item);
    else message[name] = readValue(reader, field.type);
  }
  return message;
}

export interface Method {
  /** The HTTP/2 path, such as `/clusteros.v1.MemberService/ListMembers`. */
  readonly path: string;
  encode(request: object): Uint8Array;
  /** @throws RangeError if the bytes end too early */
  decode(reply: Uint8Array): unknown;
}

/** The services between agents are not part of the API. */
export const isApiService = (name: string): boolean => /(^|\.)(?!Peer|Key)\w+Service$/.test(name);

/** @param name as in proto/, such as `ListMembers` @throws TypeError if the API has no such method */
export function methodNamed(name: string): Method {
  for (const [service, declaration] of Object.entries(declared)) {
    const method = isApiService(service) ? (declaration as IService).methods[name] : undefined;
    if (!method) continue;
    return {
      path: `/${packageName}.${service}/${name}`,
      encode: request =>
        writeFields(protobuf.Writer.create(), fieldsOf(method.requestType), request as Message).finish(),
      decode: reply => readFields(reply, fieldsOf(method.responseType)),
    };
  }
  throw new TypeError(`the API has no method ${name}`);
}
