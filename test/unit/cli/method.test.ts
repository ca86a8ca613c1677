// The client's own coding of messages must agree with the library that the agent uses, for every method of the API.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { IEnum, IField, IMapField, IService, IType } from 'protobufjs';
import { declared, isApiService, methodNamed } from '../../../src/api/method.ts';
import { apiMethods } from '../../../src/api/proto.ts';

const scalars: Readonly<Record<string, fc.Arbitrary<unknown>>> = {
  bool: fc.boolean(),
  int32: fc.integer(),
  sint32: fc.integer(),
  uint32: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
  uint64: fc.maxSafeNat(),
  int64: fc.maxSafeInteger(),
  sint64: fc.maxSafeInteger(),
  double: fc.double(),
  string: fc.string({ unit: 'grapheme' }),
  bytes: fc.uint8Array().map(each => Buffer.from(each)),
};

function anyField(field: IField, depth: number): fc.Arbitrary<unknown> {
  const value = anyValue(field.type, depth);
  if ((field as IMapField).keyType)
    return fc.dictionary(fc.stringMatching(/^[a-z]{0,3}$/), value, { maxKeys: 2, noNullPrototype: true });
  return field.rule === 'repeated' ? fc.array(value, { maxLength: 2 }) : value;
}

function anyValue(type: string, depth = 0): fc.Arbitrary<unknown> {
  const scalar = scalars[type];
  if (scalar) return scalar;
  const { values, fields } = declared[type] as IEnum & IType;
  if (values) return fc.constantFrom(...Object.keys(values));
  // A problem contains problems.
  if (depth > 3) return fc.constant({});
  const model = Object.fromEntries(
    Object.entries(fields).map(([name, each]) => [name, anyField(each, depth + 1)]),
  );
  return fc.record(model, { requiredKeys: [], noNullPrototype: true });
}

/** The library also names each optional field that is set, as in `_uid: 'uid'`. */
const textOf = (message: unknown) =>
  JSON.stringify(message, (key, value) => (key.startsWith('_') ? undefined : value));

test('each request and each reply has the same value as with @grpc/proto-loader', () => {
  const methods = Object.entries(declared)
    .filter(([name]) => isApiService(name))
    .flatMap(([, service]) => Object.entries((service as IService).methods));
  assert.equal(methods.length, Object.keys(apiMethods).length);
  for (const [name, { requestType, responseType }] of methods) {
    const own = methodNamed(name);
    const library = apiMethods[name as 'GetStatus'];
    assert.equal(own.path, library.path);
    const agrees = (request: unknown, reply: unknown) => {
      assert.deepEqual(
        library.requestDeserialize(Buffer.from(own.encode(request as object))),
        library.requestDeserialize(library.requestSerialize(request as object)),
      );
      const bytes = library.responseSerialize(reply as object);
      assert.equal(textOf(own.decode(bytes)), textOf(library.responseDeserialize(bytes)));
    };
    fc.assert(fc.property(anyValue(requestType), anyValue(responseType), agrees), { numRuns: 20 });
  }
});

test('a field that only a newer agent knows is skipped, and a truncated reply is refused', () => {
  const { decode } = methodNamed('GetVersion');
  const known = apiMethods.GetVersion.responseSerialize({ version: '9.9.9' });
  const fieldFifteen = Buffer.from([0x7a, 2, 0x61, 0x62]);
  assert.deepEqual(decode(Buffer.concat([fieldFifteen, known])), { version: '9.9.9', node: '', protocol: 0 });
  assert.throws(() => decode(fieldFifteen.subarray(0, 3)), RangeError);
});
