package io.flotilla.broker.group.classic;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The classic requests, for a {@code GroupType} whose groups may have classic members. Refusals may be CoordinatorExceptions. */
@NullMarked
public interface ClassicProtocol {
    Outcome<JoinResult> join(JoinCommand command);

    Outcome<SyncResult> sync(SyncCommand command);

    Outcome<ErrorCode> heartbeat(String groupId, MemberIdentity member, int generation);

    Outcome<EachResult> leave(String groupId, List<MemberIdentity> members);
}
