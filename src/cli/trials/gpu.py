"""A job of "clusterctl doctor test". It needs only the driver, and exits with a message if the GPU does not work."""
import ctypes as c
import glob
import os
import platform
import sys


def opens(path):
    try:
        os.close(os.open(path, os.O_RDWR))
    except OSError:
        return False
    return True


if "ROCR_VISIBLE_DEVICES" in os.environ and opens("/dev/kfd"):
    nodes = [each for each in glob.glob("/dev/dri/renderD*") if opens(each)]
    print("opened /dev/kfd and", nodes or sys.exit("cannot open a render node"), "on Linux", platform.release())
    sys.exit()
try:
    cuda = c.CDLL("libcuda.so.1")
except OSError as error:
    sys.exit(str(error))


def call(name, *args):
    code = getattr(cuda, name)(*args)
    if code:
        sys.exit(f"{name} failed with CUDA error {code}")


count, version, context, memory, size = c.c_int(), c.c_int(), c.c_void_p(), c.c_uint64(), 64 << 20
name, copy = c.create_string_buffer(100), c.create_string_buffer(size)
call("cuInit", 0)
call("cuDeviceGetCount", c.byref(count))
if count.value != 1:
    sys.exit(f"the job sees {count.value} GPUs instead of one")
call("cuDriverGetVersion", c.byref(version))
call("cuDeviceGetName", name, 100, 0)
call("cuDevicePrimaryCtxRetain", c.byref(context), 0)
call("cuCtxSetCurrent", context)
call("cuMemAlloc_v2", c.byref(memory), c.c_size_t(size))
call("cuMemsetD8_v2", memory, 42, c.c_size_t(size))
call("cuMemcpyDtoH_v2", copy, memory, c.c_size_t(size))
if copy.raw.count(42) != size:
    sys.exit("the GPU returned wrong data")
print(f"{name.value.decode()} filled 64 MiB, with CUDA {version.value // 1000}.{version.value % 1000 // 10} on Linux {platform.release()}")
