# Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
"""slow-fsync.py PORT COMMAND... runs COMMAND, and lets a test decide when each fsync of a *.wal file returns.

A child process sends the ID of each such call to PORT on loopback. The call returns when the ID comes back.
Other fsyncs return at once, and none reaches the disk. This uses seccomp_unotify(2), since Go ignores LD_PRELOAD.
Without arguments, the script only checks that the kernel supports it.
"""
import contextlib
import ctypes
import fcntl
import os
import select
import socket
import struct
import sys

SECCOMP, FSYNC, FDATASYNC = {"x86_64": (317, 74, 75), "aarch64": (277, 82, 83)}[os.uname().machine]
PR_SET_NO_NEW_PRIVS, SET_MODE_FILTER, FLAG_NEW_LISTENER = 38, 1, 8
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
RET_ALLOW, RET_USER_NOTIF = 0x7FFF0000, 0x7FC00000
NOTIF_RECV, NOTIF_SEND = 0xC0502100, 0xC0182101
NOTIFICATION = struct.Struct("8sI20xQ40x")  # The call's ID, its thread, and its first argument.
SUCCESS = struct.Struct("8s16x")


def intercept_fsyncs():
    rules = [(LOAD, 0, 0, 0), (JUMP_IF_EQUAL, 2, 0, FSYNC), (JUMP_IF_EQUAL, 1, 0, FDATASYNC),
             (RETURN, 0, 0, RET_ALLOW), (RETURN, 0, 0, RET_USER_NOTIF)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *rule) for rule in rules))
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    calls = libc.syscall(SECCOMP, SET_MODE_FILTER, FLAG_NEW_LISTENER, struct.pack("HP", len(rules), ctypes.addressof(code)))
    if calls < 0:
        sys.exit("seccomp: " + os.strerror(ctypes.get_errno()))
    return calls


def relay(calls, command, port):
    test = socket.create_connection(("127.0.0.1", port))
    test.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    while command not in (ready := select.select([calls, command, test], [], [])[0]):
        with contextlib.suppress(FileNotFoundError):  # A signal has interrupted the call.
            if test in ready:
                if not (call := test.recv(8, socket.MSG_WAITALL)):
                    return
            else:
                call, thread, file = NOTIFICATION.unpack(fcntl.ioctl(calls, NOTIF_RECV, bytes(NOTIFICATION.size)))
                if os.readlink(f"/proc/{thread}/fd/{file}").endswith(".wal"):
                    test.sendall(call)
                    continue
            fcntl.ioctl(calls, NOTIF_SEND, SUCCESS.pack(call))


def main():
    calls, command = intercept_fsyncs(), os.pidfd_open(os.getpid())
    if len(sys.argv) == 1:
        return
    if os.fork():
        os.execvp(sys.argv[2], sys.argv[2:])
    relay(calls, command, int(sys.argv[1]))


main()
