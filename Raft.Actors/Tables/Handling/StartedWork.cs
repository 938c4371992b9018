using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The timers, jobs and effects that the handler of a <see cref="ForeignCommand"/> starts. Their values count as
/// chosen, so a default that the sender has not given must not get into them.
/// </summary>
/// <param name="tables">The transaction.</param>
/// <param name="command">The object that the handler gets.</param>
/// <param name="assumed">What its sender lacks.</param>
internal sealed class StartedWork(TableTransaction tables, object command, List<ForeignCommand.Lacked> assumed)
{
    private readonly List<StoredMessage> _messages = [];

    /// <summary>The names of the assumed properties that a started command lacks too.</summary>
    private readonly HashSet<string> _leftOut = [];

    public bool HasJob { get; private set; }

    /// <summary>Whether one of the jobs is not the command itself.</summary>
    public bool HasOtherJob { get; private set; }

    /// <summary>
    /// Notes a message, and returns what to store. A command loses the default of a property that has the name of an
    /// assumed one, and is at least as new. So that stays "not given", and is checked when the command runs.
    /// </summary>
    public StoredMessage Add(object value, StoredMessage message)
    {
        HasJob |= value is IRaftJob;
        HasOtherJob |= value is IRaftJob && !ReferenceEquals(value, command);
        if (value is IAnyRaftCommand)
        {
            var stored = tables.Binding[MessageKind.Command, message.Name].Stored;
            message = message with { Json = StoredJson.WithoutDefaults(message.Json, stored, LeavesOut) };
        }

        _messages.Add(message);
        return message;

        bool LeavesOut(Shape part)
        {
            var isAssumed = assumed.Exists(one => one.Property.Name == part.Name && one.Property.Since <= part.Since);
            if (isAssumed)
                _leftOut.Add(part.Name);
            return isAssumed;
        }
    }

    public bool LeavesOut(ForeignCommand.Lacked lacked) => _leftOut.Contains(lacked.Property.Name);

    /// <summary>
    /// Whether any message may depend on a property. It does not if the handler accepts other values, and starts at
    /// least the same messages for each.
    /// </summary>
    public bool PassesOn(ForeignCommand.Lacked lacked, CommandTrials trials) => _messages is not []
        && (trials.StartedAgain() is not { } again || trials.Started(lacked).ToList() is not [_, ..] runs
            || !again.Select(one => one.Name).SequenceEqual(_messages.Select(one => one.Name))
            || runs.Exists(run => !AreAllIn(run, again)));

    /// <summary>
    /// Whether a trial has given each value of the real run. A value that differs even in a repetition of that run
    /// comes from a clock or is random, and says nothing.
    /// </summary>
    private static bool Agree(JsonElement real, JsonElement again, JsonElement trial)
    {
        if (real.ValueKind != again.ValueKind || real.ValueKind != trial.ValueKind)
            return false;
        return real.ValueKind switch
        {
            JsonValueKind.Object => real.EnumerateObject().All(part =>
                again.TryGetProperty(part.Name, out var same) && trial.TryGetProperty(part.Name, out var other)
                && Agree(part.Value, same, other)),
            JsonValueKind.Array => real.GetArrayLength() == again.GetArrayLength()
                && real.GetArrayLength() == trial.GetArrayLength()
                && real.EnumerateArray().Zip(again.EnumerateArray(), trial.EnumerateArray())
                    .All(item => Agree(item.First, item.Second, item.Third)),
            _ => StoredJson.AreEqual(real, trial) || !StoredJson.AreEqual(real, again),
        };
    }

    private bool AreAllIn(List<StoredMessage> trial, List<StoredMessage> again)
    {
        var found = 0;
        foreach (var one in trial)
        {
            if (found < again.Count && one.Name == again[found].Name
                && Agree(Json(_messages[found]), Json(again[found]), Json(one)))
                found++;
        }

        return found == again.Count;

        static JsonElement Json(StoredMessage message) => StoredJson.Parse(message.Json);
    }
}
