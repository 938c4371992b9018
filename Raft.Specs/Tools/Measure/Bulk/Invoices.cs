using Microsoft.Extensions.Configuration;
using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// The table of <see cref="BulkJobs"/>. Its second release migrates a property without an index, and its third adds an
/// index. It is also compiled with the last release.
/// </summary>
internal sealed class Invoices : Reservations
{
    public const string Region = "region-3";
    public const int PageSize = 50, RowsOfACustomer = 60;

    private static readonly DateOnly FirstDay = new(2027, 1, 1);

    public Invoices(IConfiguration settings)
    {
        if (settings.GetValue<int>("release") is var release && release == 1)
            First(Table<long, Invoice>("invoices"));
        else if (release == 2)
        {
            var invoices = Table<long, Priced>("invoices");
            Migrate(
                2, invoices, (Invoice old) => PricedOf(old),
                back: row => new(row.Customer, row.Due, (int)(row.Amount * 100), row.Region, row.Code, row.Note));
            Query(
                (SumOfRegion _) => (long)invoices.Seek().Where(one => one.Value.Region == Region)
                    .Sum(one => one.Value.Amount * 100),
                inBackground: true);
        }
        else
        {
            Table<long, Coded>("invoices");
            Succeeds(2);
        }
    }

    /// <summary>A fifth of the rows is due before it.</summary>
    public static DateOnly Deadline => FirstDay.AddDays(200);

    /// <summary>About 300 bytes of JSON. The keys ascend, and the indexed values are scattered.</summary>
    public static Invoice RowOf(long key, long rows) => new(
        CustomerOf(key, rows), FirstDay.AddDays((int)(Scatter(key + 1) % 1000)), (int)(Scatter(~key) % 100_000),
        $"region-{Scatter(key + 2) % 10}", $"{Scatter(key + 3):x16}", $"{Scatter(key):x16}".PadRight(180, '.'));

    public static string CustomerOf(long key, long rows) => $"customer-{Scatter(key) % (rows / RowsOfACustomer):D7}";

    private static long Scatter(long number)
    {
        var bits = ((ulong)number + 1) * 0x9E3779B97F4A7C15;
        bits = (bits ^ (bits >> 32)) * 0xD6E8FEB86659FD93;
        return (long)((bits ^ (bits >> 32)) >> 1);
    }

    private static Priced PricedOf(Invoice old) =>
        new(old.Customer, old.Due, old.Cents / 100m, old.Region, old.Code, old.Note);

    private void First(RaftTable<long, Invoice> invoices)
    {
        Command((Add batch) =>
        {
            foreach (var (at, row) in batch.Rows.Index())
                invoices.Set(batch.First + at, row);
            return (long)batch.Rows.Count;
        });
        Command((Raise batch) =>
        {
            foreach (var (key, row) in invoices.Seek().From(batch.First).Before(batch.First + batch.Rows))
                invoices.Set(key, row with { Cents = row.Cents + 1, Due = row.Due.AddDays(1) });
            return (long)batch.Rows;
        });
        Command((Purge batch) =>
            Enumerable.Range(0, batch.Rows).LongCount(at => invoices.Remove(batch.First + at)));
        Query(
            (SumOfRegion _) =>
                invoices.Seek().Where(one => one.Value.Region == Region).Sum(one => (long)one.Value.Cents),
            inBackground: true);
        Query((CountOfDue _) => (long)invoices.Seek(one => one.Due).Before(Deadline).Count(), inBackground: true);
        Query(
            (SumOfDue _) => invoices.Seek(one => one.Due).Before(Deadline).Sum(one => (long)one.Value.Cents),
            inBackground: true);
        Query((PageOf asked) => invoices.Seek(one => one.Customer).At(asked.Customer).Page(PageSize));
    }

    public sealed record Invoice(
        [RaftIndex] string Customer, [RaftIndex] DateOnly Due, int Cents, string Region, string Code, string Note);

    public sealed record Priced(
        [RaftIndex] string Customer, [RaftIndex] DateOnly Due, decimal Amount, string Region, string Code, string Note);

    public sealed record Coded(
        [RaftIndex] string Customer, [RaftIndex] DateOnly Due, decimal Amount, string Region, [RaftIndex] string Code,
        string Note);

    [RaftType("add-invoices")] public sealed record Add(long First, RaftList<Invoice> Rows) : IRaftCommand<long>;

    [RaftType("raise-invoices")] public sealed record Raise(long First, int Rows) : IRaftCommand<long>;

    [RaftType("purge-invoices")] public sealed record Purge(long First, int Rows) : IRaftCommand<long>;

    [RaftType("sum-of-region")] public sealed record SumOfRegion : IRaftQuery<long>;

    [RaftType("count-of-due")] public sealed record CountOfDue : IRaftQuery<long>;

    [RaftType("sum-of-due")] public sealed record SumOfDue : IRaftQuery<long>;

    [RaftType("page-of")] public sealed record PageOf(string Customer) : IRaftQuery<RaftPage<RaftItem<long, Invoice>>>;
}
