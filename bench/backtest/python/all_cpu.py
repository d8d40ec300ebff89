"""Runs a command, and then prints its time by the clock, and that of all its threads and processes: all_cpu.py COMMAND...

A shell's `times` misses the processes that end after their parent, as the Python of a sweep's thread does. Linux only.
"""

import contextlib
import ctypes
import json
import os
import resource
import subprocess
import sys
import time

PR_SET_CHILD_SUBREAPER = 36

if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
    sys.exit("orphans cannot be adopted")
start = time.perf_counter()
subprocess.run(sys.argv[1:], check=True)
clock_seconds = time.perf_counter() - start
with contextlib.suppress(ChildProcessError):
    while True:
        os.wait()
usage = resource.getrusage(resource.RUSAGE_CHILDREN)
print(json.dumps({"seconds": usage.ru_utime + usage.ru_stime, "clockSeconds": clock_seconds}))
