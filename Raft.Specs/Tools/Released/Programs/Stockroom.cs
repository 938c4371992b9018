using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>
/// Two releases of a user's tables, of which the later one adds an index. In the data of 0.7.0 and 0.8.0, a release
/// between them has begun to fill the labels. Frozen data has their rows and commands, so they must stay as they are.
/// </summary>
internal static class Stockroom
{
    /// <summary>Enough rows for three steps of a build.</summary>
    public const int Rows = 600;

    /// <summary>The first rows have a label.</summary>
    public const int LabelledRows = 256;

    [Flags] public enum Care { None = 0, Cold = 1, Dry = 2, Upright = 4, Food = Cold | Dry }

    public static Item ItemOf(int number) =>
        new($"owner {number % 7}", number % 5 == 0 ? null : number % 3, (Care)(number % 8));

    public static string LabelOf(int number, string owner) => $"item number {number}, kept for {owner}";

    public sealed record Item(string Owner, int? Shelf, Care Care);

    public sealed record Labelled(string Owner, int? Shelf, Care Care, string? Label = null);

    [RaftIndex(nameof(Owner), nameof(Shelf))]
    public sealed record Indexed(string Owner, int? Shelf, Care Care, string? Label = null);

    [RaftType("stock")] public sealed record Stock : IRaftCommand;

    [RaftType("shelve")] public sealed record Shelve(int Number, int Shelf) : IRaftCommand;

    [RaftType("items")] public sealed record AllItems : IRaftQuery<RaftList<Indexed>>;

    [RaftType("by-owner")] public sealed record NumbersByOwner : IRaftQuery<RaftList<int>>;

    public sealed class First : TableErrands
    {
        public First() : base(isMailDown: true)
        {
            var items = Table<int, Labelled>("items");
            Succeeds(2);
            Command((Stock _) =>
            {
                for (var number = 0; number < Rows; number++)
                {
                    var (owner, shelf, care) = ItemOf(number);
                    items.Set(number, new(owner, shelf, care, number < LabelledRows ? LabelOf(number, owner) : null));
                }
            });
        }
    }

    public sealed class Third : TableErrands
    {
        public Third(bool isMailDown) : base(isMailDown)
        {
            var items = Table<int, Indexed>("items");
            Succeeds(2);
            Unrelated("command:stock");
            Command((Shelve shelve) => items.Set(shelve.Number, items[shelve.Number] with { Shelf = shelve.Shelf }));
            Query(RaftList<Indexed> (AllItems _) => [.. items.Seek().Select(item => item.Value)]);
            Query(RaftList<int> (NumbersByOwner _) =>
                [.. items.Seek(item => item.Owner, item => item.Shelf).Select(item => item.Key)]);
        }
    }
}
