dispatch:
  # Tests begin without heroes, unless they say where these are kept
  store.type: ${dispatch.store:none}
  # Centers are alone beside tests of another JVM and other clusters of the machine: nobody listens at port 1
  port: 0
  cluster:
    port: 15701
    members: 127.0.0.1:1
