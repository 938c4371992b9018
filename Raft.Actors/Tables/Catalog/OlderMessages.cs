namespace Raft.Actors.Machines;

/// <summary>
/// Refuses a release that would give older timers or effects a value which nobody has chosen. Nothing can prove what
/// their handlers do with it, and a timer that had to wait later would hold up all others. So the programmer must
/// decide before the rollout: for each effect, and for a command if a timer of it is pending.
/// </summary>
internal sealed class OlderMessages
{
    /// <summary>The new properties whose default is in doubt, by the names of their messages in the catalog.</summary>
    private readonly ILookup<string, string> _gained;

    /// <summary>The last search, which need not be repeated while its timer is pending.</summary>
    private Search? _last;

    /// <param name="catalog">The catalog before the release.</param>
    /// <param name="declared">The same with its additions.</param>
    /// <param name="schema">The release.</param>
    public OlderMessages(TableCatalog catalog, TableCatalog declared, TableSchema schema)
    {
        _gained = (
            from message in ReferenceEquals(catalog, declared) ? [] : declared.Root.Parts
            where HasOlderSenders(message.Name)
            from path in Gained(catalog.Root.Find(message.Name), message, message.Name)
            where !schema.AcceptedDefaults.Contains(path)
            select (message.Name, Path: path)).ToLookup(one => one.Name, one => one.Path);
    }

    /// <summary>Whether a path is in a command or an effect.</summary>
    public static bool HasOlderSenders(string path) => Is(MessageKind.Command, path) || Is(MessageKind.Effect, path);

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

    private static bool Is(MessageKind kind, string path) =>
        path.StartsWith(TableSchema.NameOf(kind, ""), StringComparison.Ordinal);

    private static IEnumerable<string> Gained(Shape? old, Shape next, string path) =>
        from pair in old is null ? [] : next.Parts.Index()
        let part = pair.Item
        let known = next.Kind == ShapeKind.Collection
            ? old!.Parts.ElementAtOrDefault(pair.Index)
            : old!.Find(part.Name, part.IsChoice)
        from found in known is not null ? Gained(known, part, part.PathIn(path))
            : part.Default is null ? [] : [part.PathIn(path)]
        select found;

    private Search Find(PendingWork work)
    {
        var timers = work.Timers.Concat(work.UtcTimers)
            .Select(timer =>
                (timer.Name, Command: TableSchema.NameOf(MessageKind.Command, TypedBytes.NameIn(timer.Command)!)))
            .Where(timer => _gained.Contains(timer.Command)).Reverse().DistinctBy(timer => timer.Command).ToList();
        var paths = _gained.Where(message => Is(MessageKind.Effect, message.Key))
            .Concat(timers.Select(timer => _gained[timer.Command])).SelectMany(message => message).ToList();
        return new(
            work, timers is [var first, ..] ? first.Name : null,
            paths is [] ? null
                : $"older timers or effects lack {string.Join(" and ", paths)}, and would run with the default. Check "
                    + "that your handlers then replace no stored value by mistake, also for old clients, and add this "
                    + $"to the constructor: {string.Join(' ', paths.Select(path => $"AcceptDefault(\"{path}\");"))}");
    }

    private sealed record Search(PendingWork Work, string? Timer, string? Reason);
}
