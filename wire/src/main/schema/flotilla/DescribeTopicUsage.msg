# The clients that have written to a topic or read it through one broker since that broker started. Needs DESCRIBE_CONFIGS on the topic.
api 32200 DescribeTopicUsage versions 0 flexible 0+ forCommands
request
  topic  string
response
  errorCode  int16
  topicId    uuid
  watchedMs  int64                # since the broker started
  clients    []Client             # most bytes first; each sums the connections that agree in the first five fields and the rack
    writes          bool          # false for a reader
    others          bool          # the sum of the clients beyond the broker's limits; it has no names
    user            string
    clientId        string
    address         string
    connected       bool
    bytes           int64         # of records, as sent
    bytesPerSecond  int64         # over the last 30 to 60 s
    batches         int64         # a writer's accepted batches, and their records
    records         int64
    idleMs          int64         # since the last use; a reader that waits for records uses the topic
    refusals        int64         # a writer's refused batches
    refusalCode     int16         # the last one's error, or 0
    refusalAgeMs    int64
    throttle        Throttle?     # null if no quota has paused the client
      ageMs         int64         # since the last pause began
      pauseMs       int64         # the length of that pause
      quota         string        # such as consumer_byte_rate
      entity        string        # where the quota is set, such as "user=alice client-id=<default>"
      value         float64
    rack            string tag 0  # a reader's client.rack; empty without one, and from older releases
    crossRack       bool   tag 1  # the reader has a rack, and this broker is not in it
  brokerRacks  []string tag 0     # of all registered brokers
  readerLags   []ReaderLag tag 1  # the cluster's readers without a group; only the metadata leader lists them, and none up to 0.8.0
    user        string
    client      string            # without a login, the client id without UUIDs and numbers; otherwise empty
    regular     bool              # it has fetched in ten different minutes
    idleMs      int64             # since its last fetch
    partitions  int32             # that it has fetched in the last day
    records     int64             # that it has yet to fetch in those
    seconds     int64             # the age of the oldest one
