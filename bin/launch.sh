# Runs a program from this checkout with the Node.js in node_modules. The commands in this folder source this file, and their names decide
# which program runs. They may be called through a symbolic link with another name.
script=$(readlink -f "$0")
name=$(basename "$script")
checkout=$(dirname "$script")/..
case $name in
  clusterctl) program=src/cli/main.ts ;;
  clusteros-job) program=src/jobs/main.ts ;;
  node-agent) program=src/agent/main.ts ;;
  write-usb) checkout=$checkout/.. program=deploy/image/write-usb.ts ;;
  *) program=src/boot/$name.ts ;;
esac
node="$checkout/node_modules/.bin/node"
if [ ! -x "$node" ]; then
  echo "error: the dependencies in $checkout are not installed" >&2
  echo "hint: run \"make -C $checkout node_modules/.installed\"" >&2
  exit 1
fi
# Cache the compiled sources for the next start. This saves a third of the memory and of the time.
export NODE_COMPILE_CACHE="${NODE_COMPILE_CACHE:-$checkout/node_modules/.cache/compile}"
# Node.js reports its own function for stripping the types from the web page as experimental.
#
# The size of the young generation is the same as in the packaged programs (deploy/package/executable.ts).
#
# Node.js strips the types from the sources with WebAssembly. On a slow machine, V8 sometimes crashes when it replaces this code with an optimised version
# ("Check failed: it->second.Size() > offset", in StartOfJitAllocationAt; similar to nodejs/node#64500). The start is not faster with optimised code, so
# it is turned off.
exec "$node" --disable-warning=ExperimentalWarning --max-semi-space-size=2 --no-wasm-tier-up --no-wasm-dynamic-tiering "$checkout/$program" "$@"
