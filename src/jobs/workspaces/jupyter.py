"""Runs JupyterLab on a machine that other users share. Reads settings.json beside it, and writes the file "port" there once Jupyter works.

A browser sends a cookie to every port of a host, so another user's server could get Jupyter's. But it sends it only below the cookie's
path (RFC 6265, section 5.4). Jupyter therefore lives below a secret path, and nothing outside that path may reveal it.

This runs with the user's Python, which can be as old as JupyterLab 4 allows.
"""
import hmac
import json
import os
import random
import re
import sys
from importlib.metadata import version
from pathlib import Path

if sys.argv[1:] == ["--check"]:
    sys.exit(int(version("jupyterlab").split(".")[0]) < 4)

from jupyterlab.labapp import LabApp
from tornado.httpclient import AsyncHTTPClient
from tornado.netutil import bind_sockets
from tornado.web import ErrorHandler

work = Path(__file__).parent
settings = json.loads((work / "settings.json").read_text())
address, token = settings["address"], settings["token"]
base_url = f"/{settings['path']}/"


def free_port():
    first, last = settings["ports"]
    for port in random.sample(range(first, last + 1), 50):
        try:
            for each in bind_sockets(port, address):
                each.close()
            return port
        except OSError:
            continue
    sys.exit(f"other programs have the ports {first} to {last}: choose another machine with --machine, and tell an administrator")


def hide_base_url(web_app):
    """Jupyter's own page for an unknown path has links into the secret one."""
    find_handler = web_app.find_handler

    def find_guarded(request, **options):
        if hmac.compare_digest(request.path[: len(base_url)].encode(), base_url.encode()):
            return find_handler(request, **options)
        return web_app.get_handler_delegate(request, ErrorHandler, {"status_code": 404})

    web_app.find_handler = find_guarded


def forbid_debugger(server):
    """The debugger would make the kernel listen on a TCP port, where every user of the machine could run code as this one."""
    requests = "execute inspect complete history is_complete comm_info kernel_info shutdown interrupt usage"
    requests += " create_subshell delete_subshell list_subshell"
    others = ["input_reply", "comm_open", "comm_msg", "comm_close"]
    server.kernel_manager.allowed_message_types = [f"{each}_request" for each in requests.split()] + others

    def without_debugger(_handler, page):
        return {**page, "disabledExtensions": [*page.get("disabledExtensions", []), "@jupyterlab/debugger-extension"]}

    server.web_app.settings["page_config_hook"] = without_debugger


async def announce(server):
    """The user's own settings, or another version of Jupyter, could undo what protects her. So ask as a stranger would."""
    origin = f"http://[{address}]:{server.port}" if ":" in address else f"http://{address}:{server.port}"

    def ask(path, **headers):
        options = {"raise_error": False, "follow_redirects": False, "connect_timeout": 300, "request_timeout": 300}
        return AsyncHTTPClient().fetch(origin + path, headers=headers, **options)

    try:
        outside = await ask("/")
        if settings["path"] in f"{outside.headers}{outside.body}":
            raise RuntimeError("it reveals its secret path")
        if (await ask(f"{base_url}api/contents")).code not in (401, 403):
            raise RuntimeError("it does not ask for its token")
        answer = await ask(f"{base_url}api/status", Authorization=f"token {token}")
        if answer.code != 200:
            raise RuntimeError("it refuses its token")
        if any(f"path={base_url}" not in each.lower() for each in answer.headers.get_list("Set-Cookie")):
            raise RuntimeError("other servers would get its cookie")
    except Exception as error:
        print(f"{error}. Check your settings in ~/.jupyter", file=sys.stderr, flush=True)
        os._exit(1)
    (work / "port").write_text(str(server.port))


# A job that is submitted from a notebook would take these as its options.
for name in list(os.environ):
    if re.match(r"SLURM_(?!CLUSTEROS_|CONF$)", name):
        del os.environ[name]
# This folder gets the key for cookies, which must not outlive the job, and the sockets of the kernels.
os.environ["JUPYTER_RUNTIME_DIR"] = str(work)

# Arguments outrank the user's own settings. These are not the process's, so ps does not show them.
options = {
    "ServerApp.ip": address,
    "ServerApp.port": free_port(),
    "ServerApp.port_retries": 0,
    "ServerApp.base_url": base_url,
    "ServerApp.root_dir": os.getcwd(),
    "ServerApp.cookie_secret_file": work / "cookie-secret",
    "ServerApp.certfile": "",
    "ServerApp.keyfile": "",
    "ServerApp.open_browser": False,
    "IdentityProvider.token": token,
    "PasswordIdentityProvider.token": token,
    # Another server could otherwise plant a cookie of the same name.
    "IdentityProvider.cookie_name": f"jupyter-{settings['path']}",
    # Every user of the machine can listen to a kernel's output on its TCP ports.
    "KernelManager.transport": "ipc",
}
server = LabApp.initialize_server(argv=[f"--{name}={value}" for name, value in options.items()])
hide_base_url(server.web_app)
forbid_debugger(server)
server.io_loop.add_callback(announce, server)
server.start()
