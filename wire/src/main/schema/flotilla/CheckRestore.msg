# What the restore commands ask before and after they restore.
# The metadata leader answers. Each request needs ALTER on the cluster. For topics that this cluster deleted, DESCRIBE on them is
# enough for the first two.

# Sums up the saved partitions of a topic. Counts are of offsets.
api 32140 DescribeSavedTopic versions 0 flexible 0+ forCommands onController
request
  clusterId          string
  topicId            uuid
  checkCut           bool  tag 0   # find out whether a restore could split transactions, which reads the last records
  withoutCut         bool  tag 1   # that restore uses no cut: it takes superseded histories, or another name
  cutMs              int64 tag 2   # from DescribeCut: check a restore to this cut, which a cutProblem rules out unless it is acceptable
response
  errorCode          int16
  errorMessage       string? = null
  newestRecordMs     int64 = -1    # -1 without records
  saved              int64
  expired            int64         # past the topic's retention.ms
  overdue            int64         # those of them that only waited for their segment's deletion at the last upload
  originClusterId    string        # empty unless its cluster restored it with records
  originTopicId      uuid
  added              int64         # since that restore
  addedAtOrigin      int64         # likewise; this topic lacks them
  hasCut             bool  tag 0   # with checkCut: its backup has one
  cutProblem         string tag 1  # likewise: why a restore could split transactions or give up much, in words for the operator
  acceptable         bool  tag 2   # the operator may accept all such problems of the topic
  progress           string tag 30 # as in RestoreTopic

# Finds what would be unsafe about restoring these topics together. Changes nothing.
api 32141 CheckRestore versions 0 flexible 0+ forCommands onController
request
  clusterId          string
  backupId           uuid          # zero if it saved only tiered topics
  wholeCluster       bool          # its ACLs and its other topics return too
  topics             []Topic
    name             string
    topicId          uuid
  cutMs              int64 tag 0   # from DescribeCut: check a restore to this cut
response
  errorCode          int16
  errorMessage       string? = null
  finished           bool          # FinishRestore has named this backup
  absent             []string      # the topics of the request that this cluster has not restored, or has deleted since
  withoutAcls        []string      # in words for the operator
  withoutState       []string      # likewise
  skippedWork        []string      # likewise: why applications may skip input whose output is lost
  progress           string tag 30 # as in RestoreTopic

# Records that a restore of all topics of a backup has run to its end.
api 32142 FinishRestore versions 0 flexible 0+ forCommands onController
request
  clusterId          string
  backupId           uuid
  wholeCluster       bool
response
  errorCode          int16
  errorMessage       string? = null
