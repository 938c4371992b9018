using System.Collections.Immutable;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>The numbers are stored.</summary>
internal enum StepKind : byte
{
    Drop = 0,

    /// <summary>Only stored data and nodes of version 0.8.0 have it: see <see cref="UnfinishedFills"/>.</summary>
    Fill = 1,

    /// <summary>A migration replaces, removes or creates the table. Version 0.7.0 cannot read it.</summary>
    Migrate = 2,
}

/// <summary>A change that waits for the activation of a version.</summary>
/// <param name="Version">The version.</param>
/// <param name="Kind">The kind of change.</param>
/// <param name="Path">The table, message or property.</param>
/// <param name="Meanwhile">The type and the default for a dropped property that has none; or null.</param>
internal sealed record TableStep(int Version, StepKind Kind, string Path, Shape? Meanwhile = null)
{
    private const int MostChanges = 16;

    /// <summary>The table whose rows it changes. For a step of a message, that is no table's name.</summary>
    public string Table => Path.Split('.', '(', '[')[0];

    /// <summary>
    /// For a migration: the orders of rows that stay the same, so that their page tokens do too. Each is the columns of
    /// an index with commas, or empty for the key.
    /// </summary>
    public ImmutableArray<string> KeptLists { get; init; } = [];

    /// <summary>
    /// For a migration: hashes of the parts that only the old table has, after <c>-</c>, and of those that only the new
    /// one has, after <c>+</c>. They tell it from a later migration to which someone has given the same version.
    /// </summary>
    public ImmutableArray<string> Changes { get; init; } = [];

    /// <summary>In a schema file: the fingerprints of a migration's functions. A catalog does not store them.</summary>
    public string Functions { get; init; } = "";

    /// <summary>A part that only one of them has counts without its type, which a later release may widen.</summary>
    public static ImmutableArray<string> ChangesBetween(Shape? old, Shape? next)
    {
        return [.. OnlyIn(old, next).Select(part => $"-{part}"), .. OnlyIn(next, old).Select(part => $"+{part}")];

        static IEnumerable<string> OnlyIn(Shape? one, Shape? other)
        {
            var others = PartsOf(other).ToLookup(part => part.Path, part => part.Typed);
            return PartsOf(one).Where(part => !others[part.Path].Contains(part.Typed))
                .Select(part => others.Contains(part.Path) ? part.Typed : part.Path).Take(MostChanges);
        }
    }

    public static TableStep Read(ref CompactReader from)
    {
        var step = new TableStep(
            (int)from.Number(), (StepKind)from.UpTo((byte)StepKind.Migrate), from.Text(),
            from.Flag() ? Shape.Read(ref from) : null);
        return step.Kind == StepKind.Migrate ? step with { KeptLists = from.Texts(), Changes = from.Texts() } : step;
    }

    public void WriteTo(CompactWriter to)
    {
        to.Number(Version).Byte((byte)Kind).Text(Path).Flag(Meanwhile is not null);
        Meanwhile?.WriteTo(to);
        if (Kind == StepKind.Migrate)
            to.Texts(KeptLists).Texts(Changes);
    }

    /// <summary>Whether a table looks like the result of this migration. A removed part may be back.</summary>
    public bool HasLedTo(Shape? table)
    {
        var parts = PartsOf(table).SelectMany(part => new[] { part.Path, part.Typed }).ToHashSet();
        var has = Changes.ToLookup(change => change[0], change => parts.Contains(change[1..]));
        return table is not null && has.Count > 0 && !has['+'].Contains(false)
            && (!has.Contains('-') || has['-'].Contains(false));
    }

    /// <summary>A later release may edit <see cref="Meanwhile"/>, and it is still the same step.</summary>
    public bool Equals(TableStep? other) => (Version, Kind, Path) == (other?.Version, other?.Kind, other?.Path);

    public override int GetHashCode() => HashCode.Combine(Version, Kind, Path);

    public override string ToString() => $"{Kind}({Version}, \"{Path}\")";

    private static IEnumerable<(string Path, string Typed)> PartsOf(Shape? table) =>
        from one in table?.WithPaths() ?? []
        let path = FieldHash.Empty.And(one.Path)
        select ($"{path.Value >> 32:x8}", $"{path.And(one.Shape.Type).And(one.Shape.IsNullable).Value >> 32:x8}");
}
