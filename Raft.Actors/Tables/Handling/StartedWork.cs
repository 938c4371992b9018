using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The timers and jobs that the handler of a <see cref="ForeignCommand"/> starts. Their commands count as chosen in
/// full, so a default that the sender has not given must not get into them.
/// </summary>
/// <param name="tables">The transaction.</param>
/// <param name="command">The object that the handler gets.</param>
/// <param name="assumed">What its sender lacks.</param>
internal sealed class StartedWork(TableTransaction tables, object command, List<ForeignCommand.Lacked> assumed)
{
    private readonly List<StoredMessage> _commands = [];

    /// <summary>The names of the assumed properties that a started command lacks too.</summary>
    private readonly HashSet<string> _leftOut = [];

    public bool HasJob { get; private set; }

    /// <summary>Whether one of the jobs is not the command itself.</summary>
    public bool HasOtherJob { get; private set; }

    /// <summary>
    /// Notes a command, and returns it without the defaults that have the names of assumed properties. So these stay
    /// "not given", and are checked when that command runs.
    /// </summary>
    public StoredMessage Add(object value, StoredMessage message)
    {
        HasJob |= value is IRaftJob;
        HasOtherJob |= value is IRaftJob && !ReferenceEquals(value, command);
        var stored = tables.Binding[MessageKind.Command, message.Name].Stored;
        var json = StoredJson.WithoutDefaults(message.Json, stored, part =>
        {
            var isAssumed = assumed.Exists(one => one.Property.Name == part.Name);
            if (isAssumed)
                _leftOut.Add(part.Name);
            return isAssumed;
        });
        _commands.Add(message with { Json = json });
        return _commands[^1];
    }

    public bool LeavesOut(ForeignCommand.Lacked lacked) => _leftOut.Contains(lacked.Property.Name);

    /// <summary>
    /// Whether a value of a started command comes from a property. If the handler starts the same kinds of command for
    /// no other value, any value that equals the default counts.
    /// </summary>
    public bool PassesOn(ForeignCommand.Lacked lacked, CommandTrials trials)
    {
        if (_commands is [])
            return false;
        var runs = trials.Started(lacked)
            .Where(run => run.Select(one => one.Name).SequenceEqual(_commands.Select(one => one.Name))).ToList();
        var real = _commands.ConvertAll(one => StoredJson.Parse(one.Json));
        return runs is []
            ? lacked.Property.Default is { } json && real.Exists(one => Contains(one, JsonElement.Parse(json)))
            : runs.Exists(run => real.Zip(run).Any(two => !IsPartOf(two.First, StoredJson.Parse(two.Second.Json))));
    }

    private static bool Contains(JsonElement whole, JsonElement value) =>
        StoredJson.AreEqual(whole, value) || whole.ValueKind switch
        {
            JsonValueKind.Object => whole.EnumerateObject().Any(part => Contains(part.Value, value)),
            JsonValueKind.Array => whole.EnumerateArray().Any(item => Contains(item, value)),
            _ => false,
        };

    /// <summary>Whether two values are equal, except for properties that the first lacks.</summary>
    private static bool IsPartOf(JsonElement some, JsonElement whole) => (some.ValueKind, whole.ValueKind) switch
    {
        (JsonValueKind.Object, JsonValueKind.Object) => some.EnumerateObject()
            .All(part => whole.TryGetProperty(part.Name, out var same) && IsPartOf(part.Value, same)),
        (JsonValueKind.Array, JsonValueKind.Array) => some.GetArrayLength() == whole.GetArrayLength()
            && some.EnumerateArray().Zip(whole.EnumerateArray()).All(two => IsPartOf(two.First, two.Second)),
        _ => StoredJson.AreEqual(some, whole),
    };
}
