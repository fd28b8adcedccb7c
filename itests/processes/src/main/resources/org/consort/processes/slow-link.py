"""Delays and drops the packets that a host sends. Like netem, which not every kernel has.

Arguments: the host's address, the delay in milliseconds, the loss in percent.
Prints the ID of the process that continues in the background.
"""
import collections
import fcntl
import os
import random
import select
import socket
import struct
import subprocess
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
address, delay, loss = sys.argv[1], float(sys.argv[2]) / 1000, float(sys.argv[3]) / 100

tun = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH", b"slow", IFF_TUN | IFF_NO_PI))
for interface in "all", "eth0":
    with open(f"/proc/sys/net/ipv4/conf/{interface}/rp_filter", "w") as setting:
        setting.write("0")
subprocess.run("ip link set slow txqueuelen 10000 up".split(), check=True)
# This route is more specific than the route over eth0, so it takes precedence. The raw socket still sends over eth0.
subprocess.run(f"ip route add {address.rpartition('.')[0]}.0/25 dev slow src {address}".split(), check=True)
wire = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
wire.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")

if child := os.fork():
    print(child)
    sys.exit()

queue = collections.deque()
while True:
    if select.select([tun], [], [], max(0, queue[0][0] - time.monotonic()) if queue else None)[0]:
        packet = os.read(tun, 2048)
        if packet[0] >> 4 == 4 and random.random() >= loss:
            queue.append((time.monotonic() + delay, packet))
    while queue and queue[0][0] <= time.monotonic():
        packet = queue.popleft()[1]
        wire.sendto(packet, (socket.inet_ntoa(packet[16:20]), 0))
