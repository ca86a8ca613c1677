// What runs in Kubernetes, and where to reach it.
import type { Overview } from '../../api/overview.ts';
import { type Column, Problem, State, Table } from '../parts.tsx';

type Pod = Overview['pods'][number];
type Service = Overview['podServices'][number];

const idOf = ({ namespace, name }: Pod | Service) => `${namespace}/${name}`;

const podColumns: readonly Column<Pod>[] = [
  { title: 'Pod', cell: idOf },
  { title: 'Owner', cell: ({ owner }) => owner },
  {
    title: 'State',
    cell: ({ state }) => <State word={state === 'Running' ? 'running' : 'pending'}>{state}</State>,
  },
  { title: 'Machine', style: 'wide', cell: ({ node }) => node && <a href={`#/machines/${node}`}>{node}</a> },
  { title: 'Restarts', style: 'wide number', cell: ({ restarts }) => restarts },
  { title: 'Reason', cell: ({ why }) => why },
];

const serviceColumns: readonly Column<Service>[] = [
  { title: 'Service', cell: idOf },
  { title: 'Owner', cell: ({ owner }) => owner },
  { title: 'Open to', cell: ({ isOnTailnet }) => (isOnTailnet ? 'tailnet' : 'cluster') },
  {
    title: 'Addresses',
    cell: ({ addresses, isOnTailnet }) =>
      addresses.map(each => (
        <div key={each}>
          {isOnTailnet ? (
            <a href={`http://${each}`} rel="noreferrer">
              {each}
            </a>
          ) : (
            each
          )}
        </div>
      )),
  },
];

export function Pods({ pods, podServices, problems }: Overview) {
  return (
    <>
      <h2>Pods</h2>
      <Problem text={problems.join('; ')} />
      {pods.length > 0 ? (
        <Table label="List of pods" columns={podColumns} rows={pods} idOf={idOf} />
      ) : (
        <p class="quiet">Nobody runs a pod. To start one, run "kubectl" in a login.</p>
      )}
      {podServices.length > 0 && (
        <>
          <h2>Services</h2>
          <Table label="List of services" columns={serviceColumns} rows={podServices} idOf={idOf} />
        </>
      )}
    </>
  );
}
