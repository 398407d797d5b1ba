# The brokers, their load and the replica moves in progress, as the metadata leader sees them. Needs DESCRIBE on the cluster.
api 32051 DescribeBalance versions 0 flexible 0+ forCommands onController
request
  maxMoves         int32 = 1000  # limits the list of moves, not the totals
response
  errorCode        int16
  errorMessage     string? = null
  metadataLeaderId int32   = -1
  automatic        bool          # auto.replica.rebalance.enable, as it applies to this cluster
  rebalancing      bool          # a requested rebalance has not ended yet
  brokers          []Broker      # all registered ones; a decommission ends when its broker leaves this list
    brokerId       int32
    host           string
    port           int32
    rack           string? = null
    state          int8          # see BrokerState
    alive          bool
    metadataVoter  bool
    replicas       int32         # with those that are being added or removed
    leaders        int32
    bytes          int64   = -1  # of its replicas; for a broker that is down, of their largest copies elsewhere; -1: unknown
    freeBytes      int64   = -1  # in its working log directories; -1: unknown
    totalBytes     int64   = -1
    shortOfSpace   bool          # a log directory is below log.dir.min.free.bytes
    bytesToMove    int64         # what its decommission still has to copy
    blocker        string? = null   # what its decommission or maintenance waits for, if that needs an operator
    missingSpace   string? = null tag 0   # a clause on the space that the others lack to take over its replicas
  moveCount        int32         # all reassignments in progress, whoever started them; while rebalancing, moves between log directories too
  moveBytesDone    int64
  moveBytesTotal   int64
  moves            []Move
    topic          string        # empty if the caller may not describe the topic
    partition      int32
    adding         []int32
    removing       []int32
    bytesDone      int64         # on the brokers that are being added
    bytesTotal     int64
  unmetPreferences []Unmet tag 0 # partitions that no first choice of their leaders.preference leads, by cause; at most 100
    cause          string        # a clause, such as "no broker has rack east"
    count          int32
    partitions     []string      # the first 1,000 of them, as topic-N; only of topics that the caller may describe
