name: my-cluster
services:
  node-1:
    image: my-broker
    command: --id 1 --advertise 127.0.0.1:19091 --peers node-1,node-2,node-3
    ports: ['127.0.0.1:19091:9092']
    volumes: ['node-1:/data']
    networks: [peers, clients-1]
  node-2:
    image: my-broker
    command: --id 2 --advertise 127.0.0.1:19092 --peers node-1,node-2,node-3
    ports: ['127.0.0.1:19092:9092']
    volumes: ['node-2:/data']
    networks: [peers, clients-2]
  node-3:
    image: my-broker
    command: --id 3 --advertise 127.0.0.1:19093 --peers node-1,node-2,node-3
    ports: ['127.0.0.1:19093:9092']
    volumes: ['node-3:/data']
    networks: [peers, clients-3]
volumes: { node-1: {}, node-2: {}, node-3: {} }
networks: { peers: { internal: true }, clients-1: {}, clients-2: {}, clients-3: {} }
