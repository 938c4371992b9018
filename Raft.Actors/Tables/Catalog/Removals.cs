using System.Collections.Immutable;
using System.Globalization;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>A release that has declared its names to a catalog, or has led its group.</summary>
/// <param name="Print">A hash of what it declares.</param>
/// <param name="Revision">The revision that has first seen it.</param>
internal readonly record struct SeenRelease(ulong Print, long Revision);

/// <summary>
/// The stored names that were given up, and the releases that have run. The old values of such a name are right only
/// for a rollback, and a rollback is the return of a release that has run before.
/// </summary>
/// <param name="Paths">The tables, messages and properties that are removed. Their values are still stored.</param>
/// <param name="Releases">The releases, in the order in which they were first seen.</param>
internal sealed record Removals(ImmutableArray<string> Paths, ImmutableArray<SeenRelease> Releases)
{
    /// <summary>A release from before that many others counts as a new one.</summary>
    public const int MaxReleases = 100;

    public static readonly Removals None = new([], []);

    // Both stand among the pending drops, which version 0.8.0 keeps whatever they name. No path begins like this.
    private const string PathMark = " removed ", ReleaseMark = " release ";

    public static bool IsOwn(string text) =>
        text.StartsWith(PathMark, StringComparison.Ordinal) || text.StartsWith(ReleaseMark, StringComparison.Ordinal);

    /// <exception cref="InvalidDataException">A release cannot be read.</exception>
    public static Removals Read(ImmutableArray<string> texts)
    {
        return new([.. After(PathMark)], [.. After(ReleaseMark).Select(ReleaseOf)]);

        IEnumerable<string> After(string mark) =>
            texts.Where(text => text.StartsWith(mark, StringComparison.Ordinal)).Select(text => text[mark.Length..]);

        static SeenRelease ReleaseOf(string text) => text.Split(' ') is [var first, var second]
            && ulong.TryParse(first, CultureInfo.InvariantCulture, out var print)
            && long.TryParse(second, CultureInfo.InvariantCulture, out var revision)
                ? new(print, revision)
                : throw new InvalidDataException("the catalog of its tables cannot be read");
    }

    /// <summary>
    /// The catalog when a release leads; the same object if nothing changes. The names that it has are in use. Those
    /// that it lacks are removed, unless a later release has added them and was only rolled back. A whole message
    /// needs a line for that, because its timers and effects only wait for a handler, as a problem that is reported.
    /// </summary>
    public static TableCatalog Learn(TableCatalog catalog, TableSchema release)
    {
        var (before, print, schema) = (catalog.Removals, PrintOf(release), release.For(catalog));
        var (known, own) = (before.With(release, catalog.Revision + 1), PathsOf(schema));
        var later = known.Releases.SkipWhile(one => one.Print != print).Skip(1)
            .Select(one => one.Revision).FirstOrDefault(long.MaxValue);
        var lacked = from one in Lacked(catalog.Root, "", own)
                     where one.Part.Since < later
                     where one.Path != one.Part.Name || TableSchema.GroupOf(one.Part) is "" || schema.Forgoes(one.Path)
                     select one.Path;
        ImmutableArray<string> paths = [.. before.Paths.Except(own).Union(lacked)];
        return ReferenceEquals(known, before) && paths.SequenceEqual(before.Paths)
            ? catalog
            : catalog.Next(catalog.Root, catalog.Indexes) with { Removals = known with { Paths = paths } };
    }

    /// <summary>The removed names that a new release has without asking for their values.</summary>
    public static IEnumerable<CatalogDifference> Reused(TableCatalog catalog, TableSchema release) =>
        catalog.Removals.Paths.IsEmpty || catalog.Removals.Knows(PrintOf(release))
            ? []
            : catalog.Removals.Paths.Intersect(PathsOf(release.For(catalog))).Except(release.For(catalog).Revived)
                .Select(path => new CatalogDifference.Reused(path));

    /// <summary>Returns the same object if the release is known already.</summary>
    public Removals With(TableSchema release, long revision) => PrintOf(release) is var print && Knows(print)
        ? this
        : this with { Releases = [.. Releases.TakeLast(MaxReleases - 1), new(print, revision)] };

    /// <summary>Forgets the names whose values a drop or a migration has erased.</summary>
    public Removals Outside(HashSet<string> erased) => this with
    {
        Paths = Paths.RemoveAll(own => erased.Any(path => own == path || TableCatalog.IsBelow(own, path))),
    };

    public IEnumerable<string> Write() => Paths.Select(path => PathMark + path)
        .Concat(Releases.Select(one => FormattableString.Invariant($"{ReleaseMark}{one.Print} {one.Revision}")));

    private bool Knows(ulong print) => Releases.Any(one => one.Print == print);

    /// <summary>It uses only what a declaration has, so that the leader gets the same hash as the sender.</summary>
    private static ulong PrintOf(TableSchema release)
    {
        var facts = release.Stages.SelectMany(stage => stage.Root.WithPaths()
            .Select(one => $"{one.Path} {one.Shape.Type}")
            .Concat(stage.Indexes.Select(index => $"index {index.Name}"))
            .Concat(stage.Unrelated.Select(path => $"unrelated {path}"))
            .Concat(stage.Revived.Select(path => $"revived {path}")));
        var steps = release.Steps.Select(step => FormattableString.Invariant($"{step.Version} {step.Path}"));
        return FieldHash.Sum(facts.Concat(steps), fact => FieldHash.Empty.And(release.Oldest).And(fact).Value);
    }

    /// <summary>The stored names that a release lacks, without their parts. Rows tell whether a choice is used.</summary>
    private static IEnumerable<(string Path, Shape Part)> Lacked(Shape stored, string path, HashSet<string> own) =>
        stored.PartsIn(path).Where(one => !TableSchema.IsOfQuery(one.Path)).SelectMany(one =>
            own.Contains(one.Path) ? Lacked(one.Part, one.Path, own) : one.Part.IsChoice ? [] : [one]);

    private static HashSet<string> PathsOf(TableSchema schema) => [.. schema.Root.WithPaths().Select(one => one.Path)];
}
