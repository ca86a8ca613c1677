// The ports on which a job listens, and how its owner opens each one.
import type { JobPorts__Output } from '../../api/gen/clusteros/v1/JobPorts.ts';
import type { Route__Output } from '../../api/gen/clusteros/v1/Route.ts';
import {
  audienceText,
  missingPortsTexts,
  portTitle,
  tunnelCommand,
  tunnelLink,
  tunnelText,
} from '../../api/route-text.ts';
import { Advice, Command } from '../parts.tsx';

const Link = ({ to }: { readonly to: string }) => (
  <a href={to} target="_blank" rel="noreferrer">
    {to}
  </a>
);

const Route = ({ link, tunnel }: Route__Output) => (
  <>
    {link && (
      <p>
        Open <Link to={link} />
      </p>
    )}
    {tunnel && (
      <p>
        {tunnelText(link)} <Command text={tunnelCommand(tunnel)} /> Then open <Link to={tunnelLink(tunnel)} />
      </p>
    )}
  </>
);

export function Ports({ ports, user }: { readonly ports: JobPorts__Output; readonly user: string }) {
  const missing = missingPortsTexts(ports);
  if (ports.listening.length + missing.length === 0) return null;
  return (
    <ul class="card ports" aria-label="Ports">
      {ports.listening.map(each => (
        <li key={`${each.node}:${each.port}`}>
          <p>
            <strong>{portTitle(each)}.</strong>{' '}
            <span class={each.isPrivate || each.notebook ? 'quiet' : 'warn'}>
              <Advice text={audienceText(each, user)} />
            </span>
          </p>
          {each.route && <Route {...each.route} />}
        </li>
      ))}
      {missing.map(text => (
        <li key={text}>
          <p class="quiet">{text}</p>
        </li>
      ))}
    </ul>
  );
}
