# What one broker knows of mirroring; a full picture takes every broker's answer. Needs DESCRIBE on the cluster.
api 32081 DescribeMirrors versions 0 flexible 0+ forCommands
request
  link                string? = null   # null: all
  withGroups          bool tag 0       # fill the links' groups
response
  errorCode           int16
  errorMessage        string? = null
  links               []Link           # a deleted link too, while it has mirror topics
    name              string
    deleted           bool
    sourceClusterId   string
    topicPattern      string
    groupPattern      string? = null
    acls              bool
    bytesPerSecond    int64
    paused            bool
    coordinating      bool             # this broker follows the source's topics, groups and ACLs, and fills the next four fields
    problem           string? = null   # why it cannot, and what to do
    lastSyncMs        int64 = -1       # when it last did
    copiedGroups      int32
    notices           []Notice         # what it does not copy
      kind            string           # topic, setting, group or acl
      name            string
      reason          string
    topics            []Topic
      name            string
      topicId         uuid
      sourceClusterId string
      sourceTopicId   uuid
      stage           int8             # as in ClusterMirrorTopicRecord
      partitionCount  int32
      partitions      []Partition      # those that this broker leads
        partition     int32
        leaderEpoch   int32
        state         int8             # 0 starting, 1 copying, 2 paused, 3 source unavailable, 4 stopped, 5 promoted
        cause         string? = null   # of state 4, one word: diverged, source-recreated, other-cluster, too-far-behind, ...
        problem       string? = null   # of states 3 and 4: what happened, and what to do
        startOffset   int64            # where the copy began
        copiedOffset  int64            # the high watermark here
        sourceEnd     int64 = -1       # the source's high watermark when last seen
        sourceSeenMs  int64 = -1       # when that was
        lagMs         int64 = -1       # 0 when caught up; otherwise about the age of the oldest missing record
        openTransactions int32
        skippedOffsets int64           # the source deleted them before they were copied
        promotedAt    int64 = -1       # the end of the copy, before the abort markers of the promotion
        promotedEpoch int32 = -1       # the source's leader epoch of the offset before that
        stableOffset  int64 = -1 tag 0 # the last stable offset here
        logStartOffset int64 = -1 tag 1
        transactional bool tag 2       # the copy has transactions, which a failover without a cut could split
        heldOffset    int64 = -1 tag 3 # clients get no records from here on until a cut releases them; -1 without a hold
        cutEnd        int64 = -1 tag 4 # a failover at the cut removes, or has removed, the records from here on; -1 if it keeps all
        minCutOffset  int64 = -1 tag 5 # the copy can end at a cut whose stable offset is at least this; -1 until it follows cuts
        resumeOffset  int64 tag 6      # the source had deleted the records below this offset before they were copied
        sourceEpoch   int32 = -1 tag 7 # the source's leader epoch in which the last fetch confirmed the copy
      cutMs           int64 = -1 tag 0 # the time of the cut at which a failover ends; -1 without one
    hazards           []Hazard tag 0   # from the coordinating broker: what can give an application a wrong result
      kind            string           # split_group, open_source, late_records, late_commits, return_behind, missing_schemas, waiting_topic, no_cut, missing_denial, extra_acl, missing_groups, missing_topics, missing_state, missing_settings or repeated_jobs
      name            string           # of the group or topic, or * for several
      message         string           # names it too, and says what to do
      topics          []string         # of split_group, missing_groups and missing_state: the mirrors whose promotion it fails
    followed          bool tag 1       # a trial is on; without the hazard return_behind, the source is up to date
    groups            []Group tag 9    # of those that this broker coordinates, the ones that a failover rewinds, or cannot rewind
      groupId         string
      usedHere        bool             # so a failover leaves its offsets alone
      rewinds         []Rewind
        topic         string
        partition     int32
        offset        int64            # the newest copied one. For a share group, this and safeOffset count the finished offsets
        safeOffset    int64            # where a failover resumes; -1 if the group has committed here
