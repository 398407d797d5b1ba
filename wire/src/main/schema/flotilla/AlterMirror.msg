# Changes a mirror link or the stage of its topics. Repeating a request changes nothing more.
# Answered by the metadata leader. Needs ALTER on the cluster, and DELETE on the topics that it copies again.
api 32080 AlterMirror versions 0 flexible 0+ forCommands onController
request
  link            string
  action          int8             # 0 create, 1 update, 2 pause, 3 resume, 4 delete, 5 promote, 6 cancel a promotion, 7 fail over, 8 hold a promotion, 9 end a trial, 10 copy again
  topics          string? = null   # create, update: what to mirror; 5 to 8 and 10: which topics. Null: unchanged, or all
  groups          string? = null   # create, update. Null: all, or unchanged. Empty: none
  acls            int8 = -1        # create, update: 1 copies ACLs, 0 does not. -1: 0, or unchanged; without an authorizer, it refuses new topics that have ACLs
  bytesPerSecond  int64            # create, update: -1 for no limit. 0: no limit, or unchanged
  dryRun          bool
  allowSplitGroups bool tag 0      # promote: also if a group has worked on both clusters
  newestOffsets   bool tag 1       # fail over: do not rewind groups to their safe offsets
  newestRecords   bool tag 2       # fail over: keep all copied records, even parts of transactions
response
  errorCode       int16
  errorMessage    string? = null
  sourceClusterId string? = null
  topics          []string         # create, update: the source's topics that match; otherwise the mirrors that the action covers
  warnings        []string
