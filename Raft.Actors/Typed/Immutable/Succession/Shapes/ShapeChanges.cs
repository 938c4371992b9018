namespace Raft.Actors.Machines;

/// <summary>
/// Finds the changes of a machine's types that reading would not notice: an edited default of a <c>[Since]</c> member,
/// and a new member that has no constant default. It goes by stored names, so classes may be renamed.
/// </summary>
internal sealed class ShapeChanges : ITypeChanges
{
    private const int MostNamed = 5, LongestValue = 40;

    private readonly MachineVersions _versions;
    private readonly DefaultSearch _search;
    private readonly List<string> _edits = [], _additions = [];

    private ShapeChanges(MachineVersions versions, List<Shape> own) => (_versions, _search) = (versions, new(own));

    public string? Edits => Some(_edits, "; ");

    public string? Additions => Some(_additions, ", ");

    /// <inheritdoc cref="IDescribedTypes.ChangesSince"/>
    public static ShapeChanges? Since(byte[] description, MachineVersions versions)
    {
        if (MachineShapes.Read(description) is not { } stored || MachineShapes.Of(versions) is not { } own)
            return null;
        var changes = new ShapeChanges(versions, own);
        foreach (var shape in own)
            changes.Compare(stored.Find(old => old.Name == shape.Name && old.Since == shape.Since), shape);
        return (changes.Edits ?? changes.Additions) is null ? null : changes;
    }

    public Func<bool> Capture(IEnumerable<ReadOnlyMemory<byte>> payloads)
    {
        var (state, work) = _versions.Current.Core.Last;
        var messages = payloads.Select(payload => MachineEntry.Read(ConvertedEntry.Read(payload).Payload).Command)
            .Concat(work.Timers.Concat(work.UtcTimers).Select(timer => timer.Command))
            .Concat(work.Effects.Select(effect => effect.Effect));
        var readers = _versions.All.Select(one => one.Core.Handlers)
            .SelectMany(all => all.All.Where(one => one.Kind != MessageKind.Query), (all, one) => (all.Bytes, one))
            .ToLookup(reader => reader.one.Name, reader => (reader.Bytes, reader.one.Type));
        return () => _search.FindsIn(() => state)
            || messages.Any(message => readers[TypedBytes.NameIn(message) ?? ""]
                .Any(reader => _search.FindsIn(() => reader.Bytes.ReadStored(message, reader.Type).Value)));
    }

    private static string? Some(List<string> found, string separator) => found.Count == 0 ? null
        : string.Join(separator, found.Distinct().Take(MostNamed))
            + (found.Distinct().Count() > MostNamed ? $"{separator}and more" : "");

    private static string Short(string? json) =>
        json is { Length: > LongestValue } ? $"{json[..LongestValue]}…" : json ?? "none";

    private void Compare(Shape? old, Shape own, DefaultComparison? parent = null)
    {
        if (old?.Kind != own.Kind)
            return;
        var defaults = new DefaultComparison(old, own, parent);
        foreach (var (at, part) in own.Parts.Index())
        {
            var isItem = own.Kind == ShapeKind.Collection;
            var before = isItem ? old.Parts.ElementAtOrDefault(at) : old.Find(part.Name, part.IsChoice);
            var change = isItem || part.IsChoice || before?.Since <= 1 ? DefaultChange.None
                : before is null ? DefaultChange.Certain : defaults.Of(before, part);
            if (change != DefaultChange.None)
                Add(own.Source!, before, part, change == DefaultChange.Certain);
            Compare(before, part, defaults);
        }
    }

    private void Add(Type owner, Shape? before, Shape part, bool isCertain)
    {
        var contract = _versions.Current.Core.Handlers.Bytes.Format!.ContractOf(owner);
        var member = contract.Properties.First(one => one.Name == part.Name);
        var name = $"{TypeNames.Show(owner)}.{part.CodeName}";
        // For a member that is computed from others, old data would get the result for zeros.
        if (before is null && part.Default is not null
            && (DerivedDefaults.ParameterOf(contract, member) is not null
                || DerivedDefaults.SourceOf(contract, member) is null))
        {
            _additions.Add(name);
            return;
        }

        _edits.Add(before is null
            ? $"{name} is new, and has no constant default for older data"
            : $"the default of {name} was {Short(before.Default)}, and is now {Short(part.Default)}"
                + (isCertain ? "" : " (a converter writes it, so no value is checked; ignore this if it varies)"));
        if (isCertain && part.Default is not null)
            _search.Add(owner, part, member.Get!, member.Get!(contract.CreateObject!()));
    }
}
