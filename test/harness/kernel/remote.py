"""Runs commands in a guest, as nsenter does on other hosts. ssh would pass on no signals, and Node.js takes seconds to start there.

usage: remote.py --serve            in the guest
       remote.py [--] COMMAND...    beside its kernel

The client sends one line of JSON, and the server connects back for stdin, stdout and stderr. Each further byte from the client is a
signal, and the end of its connection is SIGKILL. The server answers with the exit code, or with minus the signal that ended the command.
"""
import contextlib, ctypes, json, os, signal, socket, subprocess, sys, threading

# The control link, which kernel-init.sh and guest-init.sh create.
CLIENT, SERVER = ("192.0.2.1", 0), ("192.0.2.2", 7)
# SIGSTOP cannot be caught, so SIGTSTP stands for it.
FORWARDED = {signal.Signals[f"SIG{name}"]: signal.Signals[f"SIG{name}"] for name in "HUP INT QUIT TERM USR1 USR2 CONT".split()}
FORWARDED[signal.SIGTSTP] = signal.SIGSTOP


def in_thread(function, *args):
    thread = threading.Thread(target=function, args=args, daemon=True)
    thread.start()
    return thread


def without_delay(connection):
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def connect(address):
    connection = without_delay(socket.socket())
    connection.connect(address)
    return connection


def close(connection):
    """Ends the stream even if a daemon has inherited it."""
    with connection, contextlib.suppress(OSError):  # the other side may have gone first
        connection.shutdown(socket.SHUT_WR)


def deliver_signals(lines, child):
    with contextlib.suppress(ConnectionError):
        while number := lines.read(1):
            child.send_signal(number[0])
    child.kill()


def answer(control):
    lines = control.makefile("rb")
    request = json.loads(lines.readline())
    stdin, stdout, stderr = (connect(tuple(request["address"])) for _ in range(3))
    # This moves only the present thread from the control link to the guest's ordinary network.
    with open("/proc/1/ns/net") as network:
        assert ctypes.CDLL(None).setns(network.fileno(), 0) == 0
    try:
        child = subprocess.Popen(request["argv"], env=request["env"], stdin=stdin, stdout=stdout, stderr=stderr, start_new_session=True)
        in_thread(deliver_signals, lines, child)
        code = child.wait()
    except OSError as error:
        stderr.sendall(f"{error}\n".encode())
        code = 127 if isinstance(error, FileNotFoundError) else 126
    with contextlib.suppress(ConnectionError):
        control.sendall(b"%d" % code)
    for each in stdin, stdout, stderr, control:
        close(each)


def serve():
    listener = socket.create_server(SERVER)
    while True:
        in_thread(answer, listener.accept()[0])


def copy(source, target, connection):
    with contextlib.suppress(ConnectionError):  # the reader has ended
        while data := os.read(source, 1 << 16):
            while data:
                data = data[os.write(target, data):]
    close(connection)


def run(argv):
    listener, control = socket.create_server(CLIENT), connect(SERVER)
    control.sendall(json.dumps({"argv": argv, "env": dict(os.environ), "address": listener.getsockname()}).encode() + b"\n")
    for number in FORWARDED:
        signal.signal(number, lambda number, _: control.send(bytes([FORWARDED[number]])))
    stdin, stdout, stderr = (without_delay(listener.accept()[0]) for _ in range(3))
    in_thread(copy, 0, stdin.fileno(), stdin)
    outputs = [in_thread(copy, each.fileno(), target, each) for each, target in [(stdout, 1), (stderr, 2)]]
    # There is no answer if the guest shuts down.
    code = int(control.makefile().read() or -signal.SIGKILL)
    for each in outputs:
        each.join()
    if code < 0:
        if -code != signal.SIGKILL:
            signal.signal(-code, signal.SIG_DFL)
        signal.raise_signal(-code)
    os._exit(code)


if sys.argv[1] == "--serve":
    serve()
else:
    run(sys.argv[2:] if sys.argv[1] == "--" else sys.argv[1:])
