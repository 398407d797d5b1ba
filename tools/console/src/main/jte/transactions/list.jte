@import io.flotilla.wire.text.Amounts
@import io.flotilla.client.topics.Partial
@import io.flotilla.client.admin.Transactions.Transaction
@import io.flotilla.console.web.*
@import java.time.Duration
@param Visit visit
@param Partial<Transaction> model
!{Paging<Transaction> paging = Paging.of(visit, model.items()); long now = System.currentTimeMillis();}
@template.layout(visit = visit, title = "Transactions", section = "Transactions", content = @`
  <div class="heading"><h1>Open transactions</h1></div>
  <div class="stack" id="transactions" data-live="3000">
    @template.ui.partial(what = "transactions", partial = model)
    <section class="card">
      @if(paging.total() > 0)
        <div class="table"><table>
          <thead><tr>
            <th>Transactional id</th><th>State</th><th class="num">Open for</th><th class="num wide-only">Timeout</th>
            <th class="wide-only">Partitions</th><th class="num wide-only">Producer id</th><th class="num wide-only">Epoch</th>
          </tr></thead>
          <tbody>
          @for(Transaction transaction : paging.items())
            <tr>
              <td class="wrap"><a href="${Links.transaction(transaction.id())}">${transaction.id()}</a></td>
              <td><span class="badge info">${transaction.state()}</span></td>
              <td class="num">${transaction.startTimeMs() < 0 ? "–" : Amounts.duration(Duration.ofMillis(Math.max(0, now - transaction.startTimeMs())))}</td>
              <td class="num wide-only">${Amounts.duration(Duration.ofMillis(transaction.timeoutMs()))}</td>
              <td class="wrap wide-only">@template.ui.partitions(visit = visit, partitions = transaction.partitions())</td>
              <td class="num wide-only">${transaction.producerId()}</td>
              <td class="num wide-only">${transaction.producerEpoch()}</td>
            </tr>
          @endfor
          </tbody>
        </table></div>
        @template.ui.pager(visit = visit, paging = paging)
      @else
        @template.ui.empty(title = "No open transactions", content = @`
          A transaction appears here from its first write until it commits or aborts. <code>flotilla transaction list</code> also shows idle ids.
          @if(!visit.user().isEmpty())You see only the ids that you may describe.@endif
        `)
      @endif
    </section>
    @if(paging.total() > 0)
      <p class="muted">Consumers with <code>read_committed</code> wait behind an open transaction until it ends or times out. Open one to see or abort it.</p>
    @endif
  </div>
`)
