package io.flotilla.broker.quota;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metrics.Metrics;

/** A broker's quotas that a test sets directly. */
public final class TestQuotas {
    /** For tests that are not about quotas. */
    public static final Quotas NONE = new TestQuotas(new TestLoop()).quotas;

    public final Metrics metrics = new Metrics();
    public final Quotas quotas;
    private QuotaTable table = QuotaTable.EMPTY;

    public TestQuotas(Clock clock) {
        quotas = new Quotas(QuotaWindows.DEFAULT, clock, metrics);
    }

    public void set(QuotaEntity entity, QuotaKey key, double value) {
        table = table.with(QuotaTable.record(entity, key, value));
        quotas.update(table);
    }

    public void remove(QuotaEntity entity, QuotaKey key) {
        table = table.with(QuotaTable.record(entity, key, null));
        quotas.update(table);
    }
}
