# What one broker knows about itself, for the health check. It asks no other broker, so it also answers while it is cut off.
# Add later facts as tagged fields.
api 32097 DescribeBrokerStatus versions 0 flexible 0+ forCommands
request
response
  errorCode      int16
  defaultReplicationFactor int32   # default.replication.factor
  certificates   []Certificate   # for each TLS listener, the first to expire among its chains and their authorities
    listener     string
    betweenBrokers bool      # links between brokers use this listener
    subject      string
    expiryMs     int64       # since the epoch
    remainingMs  int64       # by the broker's clock; negative once it has expired
    lifetimeMs   int64       # from the start of its validity to the end
    reloadFailure string     # why the listener's files are unusable now; empty if they load
    chains       bytes tag 0 # the certificates in use, as concatenated DER; empty unless other brokers call this listener
    authorities  bytes tag 1 # the trust store in use, likewise; empty unless links use it and it has at most 32 certificates
  connections    int32       # those that count toward max.connections
  maxConnections int32
  maxPerHost     int32       # max.connections.per.ip
  busiestHost    string      # the IP address with the most connections; empty if unknown
  fromBusiestHost int32
  problems       []Problem   # why it is unfit to lead; empty if it is fit
    reason       string      # such as disk_full; later releases add more
    detail       string      # a clause without a full stop
    recovering   bool        # the cause has ended, and the broker waits before it leads again
  disks          []DiskTrend # the log directories that it has watched for long enough
    path         string      # absolute
    windowMs     int64       # the period that the other fields cover
    usedBytes    int64       # by how much the free space has shrunk; negative if it has grown
    spareBytes   int64       # what is free beyond log.dir.min.free.bytes
    topics       []TopicGrowth   # those that have grown most, in that order
      name       string
      bytes      int64
    otherBytes   int64 tag 0 # the part of usedBytes that no topic here explains
  links          []Link      # one for each other registered broker
    brokerId     int32
    alive        bool        # heartbeats pass directly in both directions
    connected    bool        # the connection that this broker opens is up
  cleanupPaused  bool        # log.cleanup.paused
  pausedGroups   []string    tag 0   # the first 100 groups with the setting `paused`
  clockProblem   string      tag 1   # how its clock disagrees with the others', also if it stays fit; empty if it agrees
  closedTopics  []string tag 22 # the first 100 topics that a standby has closed after a failover
  strayLogs      []StrayLogs tag 2   # one for each working log directory that has any
    path         string      # of the log directory; absolute
    count        int32
    bytes        int64
    largest      []string    # the directory names of the five largest, in that order
  registryLimits []RegistryLimit tag 12   # the limits of the schema registry that are at least 80% used
    property     string      # the broker property that sets it
    unit         string      # what it counts, in the plural
    used         int64
    limit        int64
    largestSubject string    # the subject that uses most; empty if the user may not read it, or if each uses as much
    largestUsed  int64       # what that subject uses, also if it has no name here; 0 if each uses as much
  codecFailures  []string    tag 15  # a clause for each codec whose native library does not load
  recoveredAfterRestore int32 tag 20   # the partitions that it had continue from their most complete copies; 0 after a day
  holdsLevels    bool        tag 21  # feature.auto.upgrade.enable=false
  metadataDiffersFrom int32 = -1 tag 23   # a broker whose committed metadata differs from this one's
