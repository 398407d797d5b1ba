# Creates a topic from what another cluster saved in the object store. Repeating it changes nothing and gets the same partitions.
# Answered by the metadata leader. Needs ALTER on the cluster, or for a topic that this cluster deleted READ, DELETE, CREATE and WRITE on it.
api 32071 RestoreTopic versions 0 flexible 0+ forCommands onController
request
  name               string
  clusterId          string
  topicId            uuid          # in that cluster
  replicationFactor  int16 = -1    # -1: as saved
  dryRun             bool
  withShareGroups    bool  tag 0
  beforeRecovery     bool  tag 1   # prefer the copies that forced recoveries have superseded
  newestOffsets      bool  tag 2   # do not rewind groups to the saved records
  keepExpired        bool  tag 3   # set retention.ms=-1
  supersededMs       int64 tag 4   # prefer the records, settings and offsets that were superseded at about this time
  atCut              bool  tag 5   # end at the backup's cut. The sender has checked the cut, and shows what it gives up. With cutMs: accept delayed uploads
  cutMs              int64 tag 6   # from DescribeCut: restore the records, settings and offsets of this cut, or fail
response
  errorCode          int16
  errorMessage       string? = null
  existed            bool          # an earlier request restored it
  partitions         []Partition   # in order
    startOffset      int64
    endOffset        int64
    maxTimestamp     int64         # -1 without records
    bytes            int64
    missingObjects   int32         # gone from the store
    problems         []string tag 0  # name missing objects; once a copied partition has a leader, corrupt ones too
    warnings         []string tag 1  # only from 0.4.0: name missing objects before the start
    abortsPassedOutput bool tag 2  # the restore aborts transactions here, and the saved offsets may have passed their input
  offsets            []Offset      # for the caller to commit; none is beyond its partition's end
    group            string
    partition        int32
    offset           int64
    metadata         string
    shared           bool  tag 0   # the start offset of a share group; sent only on request
    repeated         int64 tag 1   # how many offsets the group processes again
    skipped          int64 tag 2   # how many more it should, which were deleted
    starts           []int64 tag 3 # the entry is no offset, but the first of these StartRuns
    startsOf         string? = null tag 4  # the same, with the starts of this group, whose id sorts earlier
  offsetProblems     []string tag 10  # saved offsets that cannot be read
  cutMs              int64 tag 11  # when the source took the cut that applies to the topic; 0 if none does
  givenUp            int64 tag 12  # how many saved records lie beyond the cut, and do not return
  givenUpUntilMs     int64 tag 13  # when the last of them was saved
  givenUpEstimated   bool  tag 14  # givenUp extrapolates from the first of them
  groupsWithoutOffsets []string tag 15  # in a restore to a time: their reset policy decides in partitions where they had offsets only later
  omitsGroups        bool  tag 21  # it leaves out the offsets of groups that the sender may not read
  progress           string tag 30 # with REQUEST_TIMED_OUT: the work continues, and the same request gets its result
