# Records of the cluster metadata log. A record's key is its type (broker.cluster.RecordType), its value the version of one
# of these messages as int16, then the message.

# The cluster's identity, written once, and again when it gets its backup id or claims an object store.
data ClusterIdRecord versions 0 flexible 0+
  clusterId     string
  balances      bool  tag 0   # founded by a release with the balancer, which then moves replicas unless it is turned off
  backupId      uuid  tag 1   # keeps its backup apart from that of an earlier cluster with the same id
  finishedRestores []string tag 2   # adds to those of earlier records
  storeToken    uuid  tag 3   # names the mark of its object store; zero keeps that of earlier records. Since format version 9
  foundingId    string? = null tag 40   # random, and only if cluster.id chose the id: tells clusters with that id apart

# A broker that joined, or came back with another address. Replaces what was known of it.
data ClusterBrokerRecord versions 0-1 flexible 0+
  brokerId      int32
  incarnation   int64      # differs each time the broker's process starts
  host          string
  port          int32
  rack          string?
  directories   []uuid  1+ ignorable   # its log directories, by the ids in their meta.properties
  features      []Feature  1+ tag 0    # what it supports
    name          string
    highestLevel  int16
  holdsLevels   bool       1+ tag 1    # it forbids automatic upgrades of feature levels
  endpoints     []Endpoint 1+ tag 2    # its listeners for clients; skipped and dropped like the features
    listener      string
    host          string
    port          int32

# A new topic with its partitions, in order from 0; the preferred leader is the first replica.
data ClusterTopicRecord versions 0 flexible 0+
  name          string
  topicId       uuid
  partitions    []Partition
    replicas    []int32

# Further partitions of a topic, in order from firstPartition, which is the number there were before.
data ClusterPartitionsRecord versions 0 flexible 0+
  topicId       uuid
  firstPartition int32
  partitions    []Partition
    replicas    []int32

# A topic that is no more, and its configuration with it.
data ClusterTopicRemovalRecord versions 0 flexible 0+
  topicId       uuid

# A deleted topic may still have objects in the object store.
data ClusterRemoteDeletionRecord versions 0 flexible 0+
  topicId       uuid
  done          bool       # the objects are gone
  kept          bool  tag 0   # nobody may delete them yet
  heir          uuid  tag 1   # the topic that was restored from them

# The topic that follows in the batch is restored: its replicas create their logs from the object store.
data ClusterRestoreRecord versions 0 flexible 0+
  topicId       uuid
  sourceTopicId uuid       # in the cluster that saved it
  partitions    int32      # partitions that are added later start empty
  endOffsets    []int64 tag 5   # by partition, where the source's records end; empty if they may not be its newest history
  backupId      uuid  tag 6   # of the other cluster, if the topic returned under its own name. Since format version 10
  cutMs         int64 tag 7   # likewise: the cut that a restore to a time chose

# One configuration value; null takes it back.
data ClusterConfigRecord versions 0 flexible 0+
  resourceType  int8       # Kafka's ConfigResource.Type: 2 topic, 4 broker, 32 group
  resourceName  string     # topic name; group id; broker id, or empty for all brokers
  name          string
  value         string?

# Producer ids below this were handed out.
data ClusterProducerIdsRecord versions 0 flexible 0+
  nextProducerId int64

# Where a partition's replicas are to be from now on; replaces what was said before. See broker.cluster.Assignment.
data ClusterAssignmentRecord versions 0 flexible 0+
  topicId       uuid
  partition     int32
  replicas      []int32    # the preferred leader first; all brokers that are, become or cease to be replicas
  adding        []int32    # those of them that are not replicas yet
  removing      []int32    # those of them that are to go
  leaving       []int32    # others, of an assignment given up, that may still be members of the Raft group

# A partition had a forced recovery.
data ClusterRecoveryRecord versions 0 flexible 0+
  topicId       uuid
  partition     int32
  term          int32      # of a leader after the recovery

# A broker that is gone for good.
data ClusterBrokerRemovalRecord versions 0 flexible 0+
  brokerId      int32

# Who votes in the metadata group from now on; all other registered brokers follow it.
data ClusterVotersRecord versions 0 flexible 0+
  voters        []int32

# All finalized feature levels from now on; replaces the earlier ones.
data ClusterFeaturesRecord versions 0 flexible 0+
  epoch         int64      # how often the levels have changed
  levels        []Level
    name        string
    level       int16
