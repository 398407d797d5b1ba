package io.flotilla.broker.env;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClientMemoryTest {
    private final ClientMemory memory = new ClientMemory(800);
    private final ClientMemory.Account account = memory.newAccount();
    private final ClientMemory.Account other = memory.newAccount();

    @Test
    void anAccountsOwnBytesDoNotLowerItsLimit() {
        account.add(400);
        assertThat(account.limitBytes(400)).isEqualTo(400);
    }

    @Test
    void aLimitShrinksToAQuarterWhileOthersHoldMuch() {
        other.add(300);
        assertThat(account.limitBytes(400)).isEqualTo(200);
        other.add(300);
        assertThat(account.limitBytes(400)).isEqualTo(100);
        other.add(-600);
        assertThat(account.limitBytes(400)).isEqualTo(400);
    }
}
