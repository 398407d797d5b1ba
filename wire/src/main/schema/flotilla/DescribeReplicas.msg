# What a broker knows of its replicas, for people: asked of every broker that has one by `flotilla partition explain` and
# `recover`. Answered by replicas in any condition.
api 32020 DescribeReplicas versions 0 flexible 0+ forCommands

request
  topics             []Topic?        # null: all, that of the cluster metadata included
    name             string
    partitions       []int32
  brief              bool tag 0      # leave out replicas that are open, do not move, and have no problem, loss or open transaction;
                                     # never that of the cluster metadata.

response
  errorCode          int16
  brokerId           int32
  metadataOffset     int64           # of the last record of cluster metadata applied here
  peers              []Peer          # the other brokers it knows of
    brokerId         int32
    alive            bool
    silentMs         int64           # since it was known to have received something; -1: never
  replicas           []Replica
    topic            string
    topicId          uuid
    partition        int32
    state            int8            # see ReplicaCodes: 0 unknown, 1 none here, 2 open, 3 stopped, 4 not opened
    problem          string?  = null # why it has stopped, cannot be opened, or takes no new records
    loss             string?  = null tag 0   # which records are damaged that no other replica has
    assigned         []int32         # by the metadata known here, with those to be added and to be removed
    adding           []int32
    removing         []int32
    step             string?  = null # what the leader's change of members waits for
    role             int8     = -1   # 0 follower, 1 pre-candidate, 2 candidate, 3 leader
    term             int32    = -1
    votedFor         int32    = -1
    leaderId         int32    = -1
    leading          bool            # leads and has committed in its term
    forgetful        bool            # has lost what it once acknowledged, so it does not vote
    incomplete       bool            # may lack the last of what it acknowledged, so its vote alone says nothing
    firstIndex       int64    = -1
    commitIndex      int64    = -1
    syncedIndex      int64    = -1   # durable on this replica's disk
    lastIndex        int64    = -1
    lastTerm         int32    = -1
    logStartOffset   int64    = -1   # these also of one that is not opened because it is damaged:
    highWatermark    int64    = -1   # then the end of what comes before the damage
    lastStableOffset int64    = -1
    logEndOffset     int64    = -1   # then the end of what can be read behind it
    voters           []int32
    learners         []int32
    outgoing         []int32         # voters that a joint configuration is leaving behind
    transferTarget   int32    = -1
    followers        []Follower      # as this replica sees them, where it leads
      brokerId       int32
      up             bool
      state          int8            # 0 probe, 1 replicate, 2 snapshot
      matchIndex     int64
      nextIndex      int64
      inflightBytes  int64
    txnProducerId    int64    = -1 tag 1   # of the open transaction that holds the last stable offset
    txnProducerEpoch int16    = -1 tag 2
    txnFirstOffset   int64    = -1 tag 3
    txnAgeMs         int64    = -1 tag 4
    storeProblem     string?  = null tag 5   # why the broker cannot use the object store, if the partition is tiered
    electionCause    string?  = null tag 10  # why it was elected, or has no leader; null if it follows one
    rolledBack       bool tag 11     # it is forgetful only because its directory was rolled back
    gaps             []Gap tag 12    # the forced recoveries in its log, oldest first; a leader reports none
      term           int32           # all earlier terms predate the recovery
      keptTerm       int32           # of the last entry that it kept; 0: none, or the log no longer shows which
      keptIndex      int64
    diverged         bool tag 13     # it refuses its term's leader, which may lack its records, until an operator chooses
  omitted            int32 tag 0     # how many replicas a brief answer leaves out
  clusterId          string? = null tag 40   # null until it has joined one
  foreignCallers     []ForeignCaller tag 41  # brokers of other clusters that keep calling it
    brokerId         int32
    clusterId        string
    foundingId       string?
  foundingId         string? = null tag 42   # see ClusterIdRecord
  linkedPeers        []int32 tag 43          # those to which its link was up before it described the replicas, so it had checked their stamps
