using System.Collections.Immutable;

namespace Raft.Actors.Machines;

/// <summary>A reason why a release cannot use a catalog. <see cref="CatalogAdvice"/> puts it into words.</summary>
internal abstract record CatalogDifference
{
    /// <summary>The release is from before an activation.</summary>
    public sealed record OlderVersion(int Active, int Newest) : CatalogDifference;

    /// <summary>The release lacks steps that the data has not completed.</summary>
    public sealed record SkippedSteps(int Oldest) : CatalogDifference;

    /// <summary>The release has other steps for a version than those that were activated.</summary>
    public sealed record OtherSteps(int Version, ImmutableArray<TableStep> Activated) : CatalogDifference;

    /// <summary>The release would migrate the result of a complete migration, under the same version.</summary>
    public sealed record UsedVersion(TableStep Complete) : CatalogDifference;

    /// <summary>A new drop names nothing, while the release lacks a stored name.</summary>
    public sealed record UnknownDrop(TableStep Drop, string Lacking) : CatalogDifference;

    public sealed record TooManyIndexes : CatalogDifference;

    /// <summary>All older rows have the same default in a new unique index.</summary>
    public sealed record SharedDefault(TableIndex Index, Shape Column, bool IsStored) : CatalogDifference;

    /// <summary>Two subclasses, given by their paths, have different forms of an indexed property.</summary>
    public sealed record TwoLayouts(TableIndex Index, string Column, string One, string Other) : CatalogDifference;

    /// <summary>The release lacks a property of a unique index or of a reference.</summary>
    public sealed record UnwrittenColumn(TableIndex Index, string Column) : CatalogDifference;

    /// <summary>A value in the reply to a message has another type than in an earlier release.</summary>
    public sealed record OtherReply(string Message, string Path, Shape Stored, Shape Own) : CatalogDifference;

    /// <summary>A new command may replace a stored one, whose ids it would not know.</summary>
    public sealed record MayContinue(OnceIds Own, string Stored) : CatalogDifference;

    /// <summary>A command continues the ids of one that has no such key.</summary>
    public sealed record OtherIds(OnceIds Own) : CatalogDifference;

    /// <summary>It concerns one table, message, property or choice.</summary>
    public abstract record At(string Path) : CatalogDifference;

    public sealed record OtherType(string Path, Shape Stored, Shape Own, bool IsKey) : At(Path);

    /// <summary>A reference was added with a <c>?</c>, so its removal is no rollback.</summary>
    public sealed record HidesNulls(string Path) : At(Path);

    public sealed record BecameAbstract(string Path, bool IsKey) : At(Path);

    /// <summary>A record by which something is sorted has other properties, or another order.</summary>
    public sealed record OtherKey(string Path, Shape Stored, Shape Own) : At(Path);

    /// <summary>A member of an enum combines other flags.</summary>
    public sealed record OtherFlags(string Path, Shape Stored, Shape Own) : At(Path);

    /// <summary>A member of an enum has another number than the one that is stored for it.</summary>
    public sealed record OtherNumber(string Path, string Member, string Stored, string Own) : At(Path);

    /// <summary>An element of a tuple has another position.</summary>
    public sealed record MovedElement(string Path, string Element) : At(Path);

    public sealed record AddedWithoutDefault(string Path, Shape Added) : At(Path);

    /// <summary>An added property has another default than its first one. Both are JSON.</summary>
    public sealed record EditedDefault(string Path, string First, string Own) : At(Path);

    public sealed record RemovedWithoutDefault(string Path, Shape Stored) : At(Path);

    /// <summary>The release lacks a name, and adds another beside it.</summary>
    public sealed record MayBeRenamed(string Path, Shape Stored, Shape Added, bool IsInRoot, bool NeedsDefault)
        : At(Path);

    /// <summary>The release lacks a property, and adds one elsewhere in the same table or message.</summary>
    public sealed record MayBeMoved(string Path, string Added) : At(Path);

    public sealed record LacksFilled(string Path, Shape Stored, int Version) : At(Path);

    /// <summary>The new record of a pending migration has a stored property, and its old record does not.</summary>
    public sealed record LacksInOldRecord(string Path) : At(Path);

    /// <summary>A later release has a name that an earlier one has removed.</summary>
    public sealed record Reused(string Path) : At(Path);

    public sealed record DroppedChoice(string Path) : At(Path);

    /// <summary>A drop names the same property in another subclass only.</summary>
    public sealed record PartlyDropped(string Path, TableStep Drop) : At(Path);
}
