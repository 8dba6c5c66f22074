"""The mock cluster of the librdkafka inside the package confluent-kafka, as a process that ktck starts. It
chooses its own port."""
import ctypes
import glob
import json
import sys

library = ctypes.CDLL(glob.glob(f"{sys.argv[1]}/confluent_kafka.libs/librdkafka*")[0])
pointer = ctypes.c_void_p
for name, result, arguments in (
    ("rd_kafka_conf_new", pointer, []),
    ("rd_kafka_new", pointer, [ctypes.c_int, pointer, ctypes.c_char_p, ctypes.c_size_t]),
    ("rd_kafka_mock_cluster_new", pointer, [pointer, ctypes.c_int]),
    ("rd_kafka_mock_cluster_bootstraps", ctypes.c_char_p, [pointer]),
):
    function = getattr(library, name)
    function.restype, function.argtypes = result, arguments

reason = ctypes.create_string_buffer(512)
producer = library.rd_kafka_new(0, library.rd_kafka_conf_new(), reason, len(reason))
if not producer:
    sys.exit(reason.value.decode())
cluster = library.rd_kafka_mock_cluster_new(producer, 1)
servers = library.rd_kafka_mock_cluster_bootstraps(cluster).decode()
print(json.dumps({"ready": True, "bootstrap": servers.split(",")}), flush=True)
sys.stdin.read()
