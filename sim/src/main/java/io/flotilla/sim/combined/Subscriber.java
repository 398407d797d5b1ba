package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.OffsetQuery;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.workloads.groups.GroupApplication;
import io.flotilla.sim.workloads.groups.SoleMember;
import io.flotilla.sim.world.SimClient;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** One process of a group's application, with {@code auto.offset.reset=latest}. It tells the audit what it sees. On its client's loop. */
final class Subscriber implements GroupApplication {
    private static final byte READ_UNCOMMITTED = 0;
    private static final int RETRY_MS = 100;

    private final Stage stage;
    private final SimClient client;
    private final Commits commits;
    private final GroupAudit audit;
    private final OffsetQuery offsets;
    private final SoleMember member;

    /** The partitions from which it has read since it last got a position there. */
    private final Set<Partition> read = new HashSet<>();

    private String memberId = "";
    private boolean usesPattern;

    Subscriber(Stage stage, SimClient client, SoleMember.Subscription subscription, Commits commits, GroupAudit audit) {
        this.stage = stage;
        this.client = client;
        this.commits = commits;
        this.audit = audit;
        this.offsets = new OffsetQuery(client, new Directory(client, CombinedPlan.BROKERS), READ_UNCOMMITTED);
        this.member = new SoleMember(client, CombinedPlan.BROKERS, stage.oracle(), subscription, this);
    }

    SoleMember member() {
        return member;
    }

    /** Ends the process without a word to the coordinator. */
    void kill() {
        client.close();
    }

    @Override
    public void usesPattern() {
        usesPattern = true;
    }

    @Override
    public void joined(String id, int epoch) {
        if (epoch == 0 || !id.equals(memberId)) {
            audit.joined();
        }
        // The coordinator knows the member only once it has an epoch.
        if (epoch > 0 && !usesPattern) {
            audit.subscribedByName();
        }
        memberId = epoch == 0 ? "" : id;
    }

    @Override
    public void taken(Partition partition) {
        audit.taken(partition);
    }

    @Override
    public void start(Partition partition, long committed, PartitionReader reader, BooleanSupplier owned) {
        reader.deliverTo(records -> {
            read.add(partition);
            records.forEach(record -> audit.read(partition, record.offset()));
        });
        reader.resetBy((start, end) -> {
            if (end >= 0) {
                note("resets %s from %d to %d".formatted(partition, reader.position(), end));
                read.remove(partition);
                audit.reset(partition, start, end);
            }
            return end;
        });
        LongConsumer begin = offset -> {
            note("starts %s at %d, with the offset %d".formatted(partition, offset, committed));
            read.remove(partition);
            audit.started(partition, offset, committed >= 0, stage.oracle().logStart(partition));
            reader.start(offset);
        };
        if (committed >= 0) {
            begin.accept(committed);
        } else {
            findEnd(partition, owned, begin);
        }
    }

    private void findEnd(Partition partition, BooleanSupplier owned, LongConsumer found) {
        offsets.askForEnds(partition, (_, end) -> {
            if (owned.getAsBoolean() && end >= 0) {
                found.accept(end);
            } else if (owned.getAsBoolean()) {
                client.after(RETRY_MS, () -> findEnd(partition, owned, found));
            }
        });
    }

    @Override
    public void released(Partition partition) {
        note("gives up " + partition);
        audit.released(partition);
    }

    @Override
    public boolean commits(Partition partition) {
        return commits == Commits.ALL || (commits == Commits.READ && read.contains(partition));
    }

    @Override
    public void committed(Partition partition) {
        audit.committed(partition);
    }

    private void note(String what) {
        stage.world().note(client.name() + " " + what);
    }
}
