# Five nodes, Node1 to Node5, each in its own container with its own volume, and a controller. From the root of the
# repository:
#   docker compose --file hocon/docker/compose.yaml up --build --detach
#   docker exec -it Controller bash
#   raft controller store k1 v1        # then retrieve, leader-info, shutdown --to Node1, restart --to Node1
# Clients and browsers use http://127.0.0.1:8001 to 8005. A controller outside the containers uses UDP 5551 to 5555.
name: raft

x-node: &node
  # The service node1 builds the image for all.
  image: raft-host:0.9.0
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 10s
  read_only: true
  tmpfs:
    - /tmp
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true

services:
  node1:
    <<: *node
    container_name: Node1
    hostname: Node1
    command: ["node", "--config", "/etc/raft/docker/cluster.conf", "--data", "/data", "--set", "raft.node=Node1"]
    volumes:
      - node1:/data
      - ..:/etc/raft:ro
    ports:
      - "127.0.0.1:8001:8001"
      - "127.0.0.1:5551:5555/udp"
    pull_policy: missing
    build:
      context: ../..
      dockerfile: hocon/docker/Dockerfile

  node2:
    <<: *node
    container_name: Node2
    hostname: Node2
    command: ["node", "--config", "/etc/raft/docker/cluster.conf", "--data", "/data", "--set", "raft.node=Node2"]
    volumes:
      - node2:/data
      - ..:/etc/raft:ro
    ports:
      - "127.0.0.1:8002:8001"
      - "127.0.0.1:5552:5555/udp"

  node3:
    <<: *node
    container_name: Node3
    hostname: Node3
    command: ["node", "--config", "/etc/raft/docker/cluster.conf", "--data", "/data", "--set", "raft.node=Node3"]
    volumes:
      - node3:/data
      - ..:/etc/raft:ro
    ports:
      - "127.0.0.1:8003:8001"
      - "127.0.0.1:5553:5555/udp"

  node4:
    <<: *node
    container_name: Node4
    hostname: Node4
    command: ["node", "--config", "/etc/raft/docker/cluster.conf", "--data", "/data", "--set", "raft.node=Node4"]
    volumes:
      - node4:/data
      - ..:/etc/raft:ro
    ports:
      - "127.0.0.1:8004:8001"
      - "127.0.0.1:5554:5555/udp"

  node5:
    <<: *node
    container_name: Node5
    hostname: Node5
    command: ["node", "--config", "/etc/raft/docker/cluster.conf", "--data", "/data", "--set", "raft.node=Node5"]
    volumes:
      - node5:/data
      - ..:/etc/raft:ro
    ports:
      - "127.0.0.1:8005:8001"
      - "127.0.0.1:5555:5555/udp"

  controller:
    <<: *node
    container_name: Controller
    hostname: Controller
    entrypoint: ["bash"]
    command: []
    stdin_open: true
    tty: true
    stop_signal: SIGHUP
    healthcheck:
      disable: true
    environment:
      RAFT_CONTROLLER: "Node1=node1:5555,Node2=node2:5555,Node3=node3:5555,Node4=node4:5555,Node5=node5:5555"
      RAFT_NODES: "http://node1:8001,http://node2:8001,http://node3:8001,http://node4:8001,http://node5:8001"

volumes:
  node1:
  node2:
  node3:
  node4:
  node5:
