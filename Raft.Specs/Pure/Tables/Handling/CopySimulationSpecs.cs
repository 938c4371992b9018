using System.Text;
using Raft.Actors.Machines;
using Model = Raft.Specs.Pure.Tables.Handling.CopyingHandlers<int>;
using Old = Raft.Specs.Pure.Tables.Handling.CopyingHandlers<bool>;

namespace Raft.Specs.Pure.Tables.Handling;

/// <summary>
/// After a rollback, a command is refused, or leaves the rows that its handler would leave with the new records. Each
/// of the <see cref="CopyingHandlers{T}"/> runs twice on random rows: in a release that lacks <c>Vat</c>, and on a
/// model that has this value in its <c>Mark</c>.
/// </summary>
[LargeData]
public sealed class CopySimulationSpecs
{
    private static readonly int Seeds = SpecRun.Seeds(4, 300, mutant: 150);

    [Fact]
    public void An_old_release_refuses_a_command_or_leaves_what_the_new_one_would()
    {
        var all = new Old(null!);
        var names = all.Ordinary.Keys.Concat(all.Others.Keys);

        var outcomes = names.SelectMany(name => new Rollback(name).Run(areDistinct: false)).ToList();

        Assert.Empty(outcomes.Where(one => one.IsWrong).DistinctBy(one => one.Handler));
        Assert.InRange(outcomes.Count(one => one.IsRefused), outcomes.Count / 10, outcomes.Count * 9 / 10);
    }

    [Fact]
    public void It_runs_the_ordinary_ones()
    {
        var outcomes = new Old(null!).Ordinary.Keys.SelectMany(name => new Rollback(name).Run(areDistinct: true));

        Assert.Empty(outcomes.Where(one => one.IsWrong || one.IsRefused).DistinctBy(one => one.Handler));
    }

    private sealed record Outcome(string Handler, int Seed, bool IsRefused, bool IsWrong);

    private sealed record Order(
        string Name, int Price, Address Billing, Address Shipping, RaftList<Line> Lines, Point Spot, bool Mark = false,
        int Vat = 0);

    private sealed record Address(string Street, int Number = 1, bool Mark = false, int Vat = 0);

    private sealed record Line(int Count, bool Mark = false, int Vat = 0);

    private readonly record struct Point(int X, int Y, bool Mark = false, int Vat = 0);

    /// <summary>One handler. Each seed has three keys of its own.</summary>
    private sealed class Rollback(string handler) : TableBench
    {
        private static readonly JsonFormat Format = TypedBytes.ForStorable(null).Format!;

        private RaftTable<int, Model.Order> _model = null!;

        public List<Outcome> Run(bool areDistinct)
        {
            var seeds = Enumerable.Range(0, Seeds).ToList();
            DeployOld();
            var orders = DeployNew();
            seeds.ForEach(seed => Do(() => Draw(orders, seed, areDistinct)));

            DeployOld();
            var refusals = seeds.ConvertAll(IsRefused);

            orders = DeployNew();
            return seeds.ConvertAll(seed => new Outcome(handler, seed, refusals[seed], Read(() => Enumerable
                .Range(3 * seed, 3)
                .Any(key => orders.GetValueOrDefault(key) != Stored(_model.GetValueOrDefault(key))))));
        }

        private static Order? Stored(Model.Order? order)
        {
            var json = order is null ? "null" : Encoding.UTF8.GetString(Format.WriteValue(order, order.GetType()));
            var renamed = json.Replace("\"Mark\"", "\"Vat\"", StringComparison.Ordinal);
            return (Order?)Format.Read("", Encoding.UTF8.GetBytes(renamed), typeof(Order)).Value;
        }

        /// <summary>Many records look alike. Only one type has marks, so that no refusal hides a fault.</summary>
        private void Draw(RaftTable<int, Order> orders, int seed, bool areDistinct)
        {
            var random = new Random(seed);
            var marked = areDistinct ? -1 : random.Next(4);
            foreach (var key in Enumerable.Range(3 * seed, 2))
            {
                Model.Order order = new(
                    Text(), Number(), new(Text(), 1, Mark(0)), new(Text(), Number(), Mark(0)),
                    [.. Enumerable.Range(0, random.Next(3)).Select(_ => new Model.Line(1, Mark(1)))],
                    new(areDistinct ? key + 1 : Number(), 0, Mark(2)), Mark(3));
                _model.Set(key, order);
                orders.Set(key, Stored(order)!);
            }

            string Text() => areDistinct || random.Next(2) == 0 ? "a" : "";

            int Number() => random.Next(2);

            int Mark(int type) => areDistinct || type == marked ? random.Next(3) : 0;
        }

        private bool IsRefused(int seed)
        {
            var (key, number) = (3 * seed, seed % 2);
            try
            {
                Send(new Old.Edit(key, key + 1, key + 2, "a", number, new("a")));
            }
            catch (CommandFailedException refused) when (refused.TooOld is not null)
            {
                return true;
            }

            Do(() => HandlerOf(new Model(_model))(new(key, key + 1, key + 2, "a", number, new("a"))));
            return false;
        }

        private Action<CopyingHandlers<T>.Edit> HandlerOf<T>(CopyingHandlers<T> all)
            where T : struct => all.Ordinary.GetValueOrDefault(handler) ?? all.Others[handler];

        private void DeployOld() => DeployWith<Old.Order>(orders => HandlerOf(new Old(orders)));

        private RaftTable<int, Order> DeployNew() => DeployWith<Order>(_ => _ => { });

        private RaftTable<int, TRow> DeployWith<TRow>(Func<RaftTable<int, TRow>, Action<Old.Edit>> handlerOf)
            where TRow : notnull => Deploy<TRow>((release, orders) =>
            {
                _model = release.Has<int, Model.Order>("model");
                release.Does(handlerOf(orders));
            });
    }
}
