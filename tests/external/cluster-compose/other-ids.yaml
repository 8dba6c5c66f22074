topology:
  nodes: [3]
  controllers: [3]
  members:
    brokers:
      - { id: 4, name: kafka-1, address: '127.0.0.1:19091' }
      - { id: 5, name: kafka-2, address: '127.0.0.1:19092' }
      - { id: 6, name: kafka-3, address: '127.0.0.1:19093' }
    controllers:
      - { id: 1, name: controller-1 }
      - { id: 2, name: controller-2 }
      - { id: 3, name: controller-3 }
