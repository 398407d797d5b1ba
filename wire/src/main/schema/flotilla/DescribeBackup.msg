# How far one broker has saved what it leads to the object store. Without DESCRIBE on the cluster, the sender gets only the
# topics that it may describe, and neither alerts nor a spot check.
# A lag is the age of the oldest unsaved change, and 0 if there is none.
api 32076 DescribeBackup versions 0 flexible 0+ forCommands
request
  spotCheck        bool tag 0      # first look for a few saved objects in the store, for up to a second
  onlyAlerts       bool tag 1      # leave out lags, topics and partitions
  onlyConfirmed    bool tag 2      # leave out partitions whose leadership no majority confirms
response
  errorCode        int16
  hasStore         bool
  problem          string? = null  # why this broker cannot save something
  clusterLagMs     int64 = -1      # -1 unless it leads the metadata
  groupsLagMs      int64           # of its coordinators
  savesUsers       bool
  topics           []Topic         # all but the coordinators'
    name           string
    topicId        uuid
    partitions     int32
    enabled        bool            # its records are to be saved
    overlooked     bool tag 0      # they are not, although nobody has set backup.enable or its default to false
  partitions       []Partition     # those that it leads and saves
    topicId        uuid
    partition      int32
    savedOffset    int64           # where a restore would end; -1 if the leader knows of no backup yet
    highWatermark  int64
    lagMs          int64
    storedBytes    int64
    problem        string? = null
    lost           bool tag 0      # the problem is that the store has lost objects
    stableOffset   int64 = -1 tag 1  # the store has the marker of every transaction that begins below it; -1 if unknown
    leaderId       int32 = -1 tag 2  # this broker; -1 from releases that lack VerifyBackup's onlyErasure
  alerts           []Alert tag 0
    kind           string          # a finding of the health check, such as BACKUP_LOST
    partition      string          # such as orders-0; empty if it concerns no partition
    message        string
    supersededMs   int64 tag 0     # when the history that it names was superseded
  undoable         []Deletion tag 20  # of the partitions that it leads; the metadata leader adds deleted topics
    topic          string
    cause          string          # in words
    untilMs        int64           # when the store gives up the first of the records
    lastUntilMs    int64           # and the last
  limited          bool tag 21     # the sender lacks DESCRIBE on the cluster
  cutLagMs         int64 = -1 tag 22  # the age of the saved cut, or 0 if it has all that this broker leads; -1 without transactions
  cutObstacle      string? = null tag 23  # from the metadata leader: what keeps it from saving a newer cut
  oldestCutMs      int64 tag 24    # from the metadata leader: the time of the oldest kept cut, since the epoch; 0 if none is kept
