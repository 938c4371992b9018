using Raft.Actors.Machines;

// The code in table-recipes.md that moves money between shards, and that in read-models.md which reads all of them.
namespace TableRecipes;

public enum Stage { UnderWay, InDoubt, Paid, Refunded }

public sealed record Payment(string Id, string From, string To, long Cents);

public sealed record Sent(Payment Payment, Stage Stage);

public sealed record Received(Payment Payment, bool IsAccepted);

[RaftType("open")] public sealed record Open(string Account, long Cents) : IRaftCommand<bool>;
[RaftType("transfer")] public sealed record Transfer(Payment Payment) : IRaftCommand<Stage>;
[RaftType("pay")] public sealed record Pay(Payment Payment) : IRaftEffect;
[RaftType("credit")] public sealed record Credit(Payment Payment) : IRaftCommand<bool>;
[RaftType("settle")] public sealed record Settle(Payment Payment, bool IsAccepted) : IRaftCommand;
[RaftType("doubt")] public sealed record Doubt(string Id) : IRaftCommand;
[RaftType("total")] public sealed record Total : IRaftQuery<long>;
[RaftType("is-debited")] public sealed record IsDebited(Payment Payment) : IRaftQuery<bool>;
[RaftType("is-credited")] public sealed record IsCredited(Payment Payment) : IRaftQuery<bool>;
[RaftType("sent")] public sealed record SentAfter(string Id) : IRaftQuery<RaftItem<string, Sent>[]>;
[RaftType("received")] public sealed record ReceivedAfter(string Id) : IRaftQuery<RaftItem<string, Received>[]>;

public sealed class Bank : RaftTableMachine
{
    public Bank(IRaftClient<Bank> bank)
    {
        var accounts = Table<string, long>("accounts");
        var sent = Table<string, Sent>("sent");
        var received = Table<string, Received>("received");

        Command((Transfer transfer) =>
        {
            var payment = transfer.Payment;
            if (sent.TryGetValue(payment.Id, out var known))
                return known.Payment == payment ? known.Stage : throw new CommandFailedException("the id is taken");
            if (payment.Id == "" || payment.Cents <= 0 || payment.Cents > accounts.GetValueOrDefault(payment.From))
                throw new CommandFailedException("it needs an id, and an amount that the account has");
            accounts.Set(payment.From, accounts[payment.From] - payment.Cents);
            sent.Set(payment.Id, new(payment, Stage.UnderWay));
            Emit(new Pay(payment));
            return Stage.UnderWay;
        });
        Effect(async (Pay pay, RaftEffectRun run) =>
            new Settle(pay.Payment, await bank.Send(new Credit(pay.Payment), run.Cancel)));
        Command((Credit credit) =>
        {
            var payment = credit.Payment;
            if (received.TryGetValue(payment.Id, out var known))
                return known.Payment == payment && known.IsAccepted;
            var isAccepted = accounts.TryGetValue(payment.To, out var balance);
            if (isAccepted)
                accounts.Set(payment.To, checked(balance + payment.Cents));
            received.Set(payment.Id, new(payment, isAccepted));
            return isAccepted;
        });
        Command((Settle settle) =>
        {
            var (payment, stage) = sent[settle.Payment.Id];
            if (stage == Stage.Refunded)
                return;
            if (!settle.IsAccepted)
                accounts.Set(payment.From, checked(accounts[payment.From] + payment.Cents));
            sent.Set(payment.Id, new(payment, settle.IsAccepted ? Stage.Paid : Stage.Refunded));
        });
        OnGivenUp((Pay pay, RaftFailure _) => new Doubt(pay.Payment.Id));

        Command((Doubt doubt) =>
        {
            if (sent[doubt.Id] is { Stage: Stage.UnderWay } open)
                sent.Set(doubt.Id, open with { Stage = Stage.InDoubt });
        });
        Command((Open open) =>
        {
            var isNew = !accounts.ContainsKey(open.Account);
            if (isNew)
                accounts.Set(open.Account, open.Cents);
            return isNew;
        });
        Query((Total _) => accounts.Seek().Sum(account => account.Value), inBackground: true);
        Query((IsDebited query) => sent.GetValueOrDefault(query.Payment.Id) is { Stage: not Stage.Refunded } known
            && known.Payment == query.Payment);
        Query((IsCredited query) => received.GetValueOrDefault(query.Payment.Id) == new Received(query.Payment, true));
        Query((SentAfter query) => sent.Seek().After(query.Id).Take(100).ToArray());
        Query((ReceivedAfter query) => received.Seek().After(query.Id).Take(100).ToArray());
    }

    /// <summary>The account whose shard handles a request.</summary>
    public static string KeyOf(object request) => request switch
    {
        Open open => open.Account,
        Transfer transfer => transfer.Payment.From,
        Settle settle => settle.Payment.From,
        IsDebited query => query.Payment.From,
        Credit credit => credit.Payment.To,
        IsCredited query => query.Payment.To,
        _ => throw new ArgumentException("it has no account"),
    };
}

public sealed class BankAudit(IRaftClient<Bank> bank)
{
    public async Task<long> Total()
    {
        var total = (await bank.ReadAll(new Total())).Sum();
        return total;
    }

    public async Task<List<Payment>> Compare()
    {
        await foreach (var (payment, stage) in All(id => new SentAfter(id)))
        {
            if (stage != Stage.Refunded && !(stage == Stage.Paid && await bank.Read(new IsCredited(payment))))
                await bank.Send(new Settle(payment, await bank.Send(new Credit(payment))));
        }

        List<Payment> withoutDebit = [];
        await foreach (var (payment, isAccepted) in All(id => new ReceivedAfter(id)))
        {
            if (isAccepted && !await bank.Read(new IsDebited(payment)))
                withoutDebit.Add(payment);
        }

        return withoutDebit;
    }

    public async IAsyncEnumerable<T> All<T>(Func<string, IRaftQuery<RaftItem<string, T>[]>> after)
    {
        var order = StringComparer.Ordinal;
        for (var last = ""; last is not null;)
        {
            var pages = await bank.ReadAll(after(last));
            last = pages.Where(page => page.Length > 0).Select(page => page[^1].Key).Min(order);
            var complete = pages.SelectMany(page => page).Where(row => order.Compare(row.Key, last) <= 0);
            foreach (var row in complete.OrderBy(row => row.Key, order))
                yield return row.Value;
        }
    }
}
