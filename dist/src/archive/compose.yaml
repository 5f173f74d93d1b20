# A name server and a broker for clients on this host and in other containers. Run in the unpacked archive: docker compose up --build
# A fixed project name keeps the volume when the directory changes with the version.
name: pharos
services:
  pharos:
    build: .
    # Other containers use pharos:9876. This host uses 127.0.0.1:9876, which leads to the port of the network "host".
    # operatorAllow=* lets everyone who reaches the ports administer the servers. Narrow it before you publish them.
    # The console starts once it has a user; docs/start/install.md shows how to add one.
    command: ["standalone", "--bind", "0.0.0.0", "--set", "brokerIP1=pharos", "--set", "advertisedAddresses=host=127.0.0.1:10911", "--set", "nameserver.networkListeners=host=9877", "--set", "operatorAllow=*", "--set", "httpServerPort=8082", "--console-listen", "0.0.0.0:8080", "--console-users", "console-users"]
    hostname: pharos
    ports:
      - "127.0.0.1:8080:8080"
      - "127.0.0.1:8081:8081"
      # For the HTTP API on this host:
      # - "127.0.0.1:8082:8082"
      - "127.0.0.1:9876:9877"
      - "127.0.0.1:10909:10909"
      - "127.0.0.1:10911:10911"
    volumes:
      - data:/var/lib/pharos
    stop_grace_period: 90s
    restart: unless-stopped
volumes:
  data:
