// A server that receives the cluster's notifications.

import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { untilOutput } from './observe.ts';

const program = `from http.server import *
class Hook(BaseHTTPRequestHandler):
    def do_POST(self):
        with open('/root/messages', 'ab') as file: file.write(self.rfile.read(int(self.headers['Content-Length'])) + b'\\n')
        self.send_response(204); self.end_headers()
    def do_GET(self):
        with open('/root/pings', 'a') as file: file.write(self.client_address[0] + '\\n')
        self.send_response(200); self.end_headers()
server = HTTPServer(('', 8080), Hook); open('/root/messages', 'w'); server.serve_forever()`;

/** Appends each message to /root/messages, and the sender of each ping to /root/pings, on a host with Python. Resolves with the URL. */
export async function startWebhook(host: Host): Promise<string> {
  host.writeFile('/root/hook.py', program);
  await exec(host, 'systemd-run python3 /root/hook.py');
  await untilOutput(host, 'cat /root/messages', /^$/);
  return `http://${host.ip}:8080/hidden-path`;
}
