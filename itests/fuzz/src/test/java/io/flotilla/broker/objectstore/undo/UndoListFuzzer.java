package io.flotilla.broker.objectstore.undo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.undo.Loans.Loan;
import io.flotilla.fuzz.Fuzz;
import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** An undo list is refused, or survives a round trip, also after its ranges have merged. So does a loan's key. */
public final class UndoListFuzzer {
    private UndoListFuzzer() {}

    public static List<byte[]> seeds() {
        RemoteObject object = new RemoteObject(new Origin("cluster", new UUID(1, 2), 0), 0, 10, 1, 7, 200, 90, 5, 6);
        Stream<byte[]> lists = Stream.of(DeletedRange.Cause.values())
                .map(cause -> new DeletedRange(1, cause, 0, 5, true, List.of(object), List.of(new EpochStart(1, 0))))
                .map(range -> ByteBufUtil.getBytes(encode(new UndoList(List.of(range, range)))));
        byte[] loan = key(new Loan(0, new UUID(1, 2), 3)).getBytes(UTF_8);
        return Stream.concat(lists, Stream.of(loan)).toList();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Loan.parse(new String(input, UTF_8))
                .ifPresent(loan -> Fuzz.check(
                        Loan.parse(key(loan)).equals(Optional.of(loan)), "the loan changed in a round trip"));
        UndoList list;
        try {
            list = UndoList.decode(Unpooled.wrappedBuffer(input));
        } catch (IllegalArgumentException | IndexOutOfBoundsException refused) {
            return;
        }
        Fuzz.check(UndoList.decode(encode(list)).equals(list), "the list changed in a round trip");
        UndoList merged = UndoList.EMPTY;
        for (DeletedRange range : list.ranges()) {
            merged = merged.plus(range, 1);
        }
        Fuzz.check(UndoList.decode(encode(merged)).equals(merged), "the merged list changed in a round trip");
    }

    private static String key(Loan loan) {
        return "owner/loans/" + loan.partition() + "/" + Ids.format(loan.borrower()) + "/"
                + new Revision(0, loan.sinceMs());
    }

    private static ByteBuf encode(UndoList list) {
        ByteBuf out = Unpooled.buffer();
        list.ranges().forEach(range -> range.write(out));
        return out;
    }
}
