// Builds admission policies for the namespaces of people. They are written in CEL (kubernetes.io, "Validating Admission Policy" and
// "Mutating Admission Policy"). Pure.
import type { Manifest } from '../api/objects.ts';
import { manifestOf } from './manifests.ts';
import {
  accountsNamespace,
  administratorAccount,
  ownerLabel,
  ownName,
  stateLabel,
  sudoLabel,
} from './names.ts';

type Expressions = Readonly<Record<string, string>>;

export const named = (all: Expressions) =>
  Object.entries(all).map(([name, expression]) => ({ name, expression }));

export const peoplesNamespaces = { matchExpressions: [{ key: ownerLabel, operator: 'Exists' }] };

/** The requests that a policy sees. */
export const writes = (group: string, resources: readonly string[], operations = ['CREATE', 'UPDATE']) => ({
  apiGroups: [group],
  apiVersions: ['*'],
  scope: 'Namespaced',
  resources,
  operations,
});

interface Policy {
  readonly requests: readonly ReturnType<typeof writes>[];
  /** The policy applies only if this is true. It cannot use the variables or the namespace. */
  readonly when?: string;
  readonly variables?: Expressions;
  /** If set, the policy runs once for each object of this core kind in the namespace, which it sees as `params`. */
  readonly forEach?: string;
  /** Set if the policy is for all namespaces, and not only for those of people. */
  readonly isEverywhere?: true;
}

function manifests(
  kind: 'Validating' | 'Mutating',
  name: string,
  { requests, when, variables = {}, forEach, isEverywhere }: Policy,
  own: { readonly policy: object; readonly binding: object },
): readonly Manifest[] {
  const version = `admissionregistration.k8s.io/${kind === 'Mutating' ? 'v1beta1' : 'v1'}`;
  const policyName = `${ownName}-${name}`;
  const spec = {
    failurePolicy: 'Fail',
    matchConstraints: { namespaceSelector: isEverywhere ? {} : peoplesNamespaces, resourceRules: requests },
    matchConditions: named(when === undefined ? {} : { applies: when }),
    variables: named(variables),
    paramKind: forEach && { apiVersion: 'v1', kind: forEach },
    ...own.policy,
  };
  const paramRef = forEach && { selector: {}, parameterNotFoundAction: 'Allow' };
  return [
    manifestOf(version, `${kind}AdmissionPolicy`, policyName, { spec }),
    manifestOf(version, `${kind}AdmissionPolicyBinding`, policyName, {
      spec: { policyName, paramRef, ...own.binding },
    }),
  ];
}

interface Validating extends Policy {
  /** Each message with the condition under which it is not shown. */
  readonly rules: Expressions;
  /** With `Warn`, the request succeeds, and kubectl prints the message. */
  readonly action?: 'Deny' | 'Warn';
}

export function validating(
  name: string,
  { rules, action = 'Deny', ...policy }: Validating,
): readonly Manifest[] {
  const validations = Object.entries(rules).map(([message, expression]) => ({
    message,
    expression,
    reason: 'Forbidden',
  }));
  return manifests('Validating', name, policy, {
    policy: { validations },
    binding: { validationActions: [action] },
  });
}

interface Mutating extends Policy {
  /** Each returns a JSON patch (RFC 6902), and sees what those before it have changed. The policy runs again after any change. */
  readonly patches: readonly string[];
}

export function mutating(name: string, { patches, ...policy }: Mutating): readonly Manifest[] {
  const mutations = patches.map(expression => ({ patchType: 'JSONPatch', jsonPatch: { expression } }));
  return manifests('Mutating', name, policy, {
    policy: { reinvocationPolicy: 'IfNeeded', mutations },
    binding: {},
  });
}

/** @param path and `value` are expressions */
export const add = (path: string, value: string) => `JSONPatch{op: 'add', path: ${path}, value: ${value}}`;
export const annotationPath = (key: string) => `/metadata/annotations/${key.replace('/', '~1')}`;

/** A patch that sets a field of the object if the condition is true. */
export const set = (field: string, value: string, condition = 'true') =>
  `(${condition} ? [${add(`'${field}'`, value)}] : [])`;
export const withAnnotations = set('/metadata/annotations', '{}', '!has(object.metadata.annotations)');

export const isSudo = `(namespaceObject.metadata.labels[?'${sudoLabel}'].orValue('') == 'true')`;
export const stateIs = (state: string) => `namespaceObject.metadata.labels['${stateLabel}'] == '${state}'`;

/** One of Kubernetes' own controllers, which act on what a person has written. */
export const isController = `request.userInfo.username.startsWith('system:serviceaccount:kube-system:')`;
/** A person, or a token that she has made. */
export const isPerson = `(request.userInfo.username.startsWith('system:serviceaccount:') && !${isController} &&
  request.userInfo.username != 'system:serviceaccount:${accountsNamespace}:${administratorAccount}')`;

export const isNewPod = `(request.resource.resource == 'pods' && request.operation == 'CREATE')`;
export const isFolderClaim = (name: string) => `${name}.matches('^(home$|project-)')`;
