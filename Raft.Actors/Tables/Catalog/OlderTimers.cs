namespace Raft.Actors.Machines;

/// <summary>
/// Refuses a release that would give pending timers a value which nobody has chosen. Nothing can prove what their
/// handlers do with it, and a timer that had to wait later would hold up all others. So the programmer must decide
/// before the rollout. A null needs no decision, because it means "not given".
/// </summary>
internal sealed class OlderTimers
{
    /// <summary>The new properties whose default is in doubt, by the names of their commands.</summary>
    private readonly ILookup<string, string> _gained;

    /// <summary>The last search, which need not be repeated while its timer is pending.</summary>
    private Search? _last;

    /// <param name="catalog">The catalog before the release.</param>
    /// <param name="declared">The same with its additions.</param>
    /// <param name="schema">The release.</param>
    public OlderTimers(TableCatalog catalog, TableCatalog declared, TableSchema schema)
    {
        var prefix = TableSchema.NameOf(MessageKind.Command, "");
        _gained = (
            from command in ReferenceEquals(catalog, declared) ? [] : declared.Root.Parts
            where TableSchema.GroupOf(command) == prefix
            from path in Gained(catalog.Root.Find(command.Name), command, command.Name)
            where !schema.AcceptedDefaults.Contains(path)
            select (Command: command.Name[prefix.Length..], Path: path)).ToLookup(one => one.Command, one => one.Path);
    }

    /// <summary>The reason with its remedy, or null.</summary>
    public string? WhyRefused(PendingWork work)
    {
        if (_gained.Count == 0)
            return null;
        var last = _last;
        if (last is null || (last.Timer is { } name ? work.TimerOf(name) is null : !work.HasWorkOf(last.Work)))
            _last = last = Find(work);
        return last.Reason;
    }

    private static IEnumerable<string> Gained(Shape? old, Shape next, string path) =>
        from pair in old is null ? [] : next.Parts.Index()
        let part = pair.Item
        let known = next.Kind == ShapeKind.Collection
            ? old!.Parts.ElementAtOrDefault(pair.Index)
            : old!.Find(part.Name, part.IsChoice)
        from found in known is not null ? Gained(known, part, part.PathIn(path))
            : part.Default is null or "null" ? [] : [part.PathIn(path)]
        select found;

    private Search Find(PendingWork work)
    {
        var timers = work.Timers.Concat(work.UtcTimers)
            .Select(timer => (timer.Name, Command: TypedBytes.NameIn(timer.Command)!))
            .Where(timer => _gained.Contains(timer.Command)).Reverse().DistinctBy(timer => timer.Command).ToList();
        var paths = timers.SelectMany(timer => _gained[timer.Command]).ToList();
        return timers is [] ? new(work, null, null) : new(
            work, timers[0].Name,
            $"pending timers lack {string.Join(" and ", paths)}, and would run with a default that nobody has chosen. "
            + "Give the property the default null, and let null change nothing. Or, if your handler is right for those "
            + "timers and for old clients, add this to the constructor: "
            + string.Join(' ', paths.Select(path => $"AcceptDefault(\"{path}\");")));
    }

    private sealed record Search(PendingWork Work, string? Timer, string? Reason);
}
