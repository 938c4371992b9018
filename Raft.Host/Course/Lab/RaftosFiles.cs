using System.Text;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Course.Controller;

namespace Raft.Host.Course.Lab;

/// <summary>
/// The data of a node in the three files that raftos has for each node: its log, its term and vote, and its state
/// machine. No-ops, sessions and members do not exist there and are left out.
/// </summary>
/// <param name="Address">The node's address, host:port, which names the files.</param>
/// <param name="Log">One entry a line, such as <c>{"term": 1, "command": {"data_id": 1}}</c>.</param>
/// <param name="Storage">Term and vote, such as <c>{"term": 15, "voted_for": "127.0.0.1:8001"}</c>.</param>
/// <param name="StateMachine">Keys and values, such as <c>{"data_id": 3}</c>.</param>
internal sealed record RaftosFiles(string Address, string Log, string Storage, string StateMachine)
{
    private static readonly string[] Kinds = ["log", "storage", "state_machine"];
    private static readonly UTF8Encoding Plain = new(encoderShouldEmitUTF8Identifier: false);

    /// <summary>The files for a node.</summary>
    /// <param name="address">Its address.</param>
    /// <param name="term">Its term.</param>
    /// <param name="votedFor">The address of the node that it voted for in this term, or null.</param>
    /// <param name="entries">Its log.</param>
    /// <param name="state">Its keys and values.</param>
    public static RaftosFiles Of(
        string address, long term, string? votedFor, IEnumerable<EntryBody> entries,
        IEnumerable<ListItemBody> state) => OfJson(
            address,
            term,
            votedFor,
            entries.Where(entry => entry.Command is { Key: not null }).Select(WriteOf),
            state.Select(item => (item.Key, Value(item.Value, item.ValueBase64))));

    /// <summary>The files for a node whose values are JSON already.</summary>
    /// <param name="address">Its address.</param>
    /// <param name="term">Its term.</param>
    /// <param name="votedFor">The address of the node that it voted for in this term, or null.</param>
    /// <param name="writes">The writes in its log.</param>
    /// <param name="state">Its values.</param>
    public static RaftosFiles OfJson(
        string address, long term, string? votedFor, IEnumerable<(long Term, string Key, string Json)> writes,
        IEnumerable<(string Key, string Json)> state) => new(
            address,
            string.Concat(writes.Select(write => PythonJson.Object(
                ("term", $"{write.Term}"), ("command", PythonJson.Object((write.Key, write.Json)))) + "\n")),
            PythonJson.Object(("term", $"{term}"), ("voted_for", PythonJson.Text(votedFor))),
            PythonJson.Object(state));

    /// <summary>Their names, in a folder.</summary>
    /// <exception cref="UsageException">The text is neither an address nor a node's name. It comes from a server, and
    /// other text could name any file.</exception>
    public IReadOnlyList<string> NamesIn(string folder) => MemberRules.IsHostAndPort(Address) || NodeId.IsValid(Address)
        ? NamesOf(Address, folder)
        : throw new UsageException("a node's address is not host:port: nothing is written for it");

    /// <summary>The names of the files of a node with a valid address.</summary>
    public static IReadOnlyList<string> NamesOf(string address, string folder) =>
        [.. Kinds.Select(kind => Path.Combine(folder, $"{address.Replace(':', '_')}.{kind}"))];

    /// <summary>Writes the files, and replaces existing ones. A reader always gets a complete file.</summary>
    /// <exception cref="UsageException">The folder cannot be written.</exception>
    public void WriteTo(string folder)
    {
        try
        {
            var names = NamesIn(folder);
            Directory.CreateDirectory(folder);
            foreach (var (name, text) in names.Zip([Log, Storage, StateMachine]))
            {
                File.WriteAllText(name + ".part", text, Plain);
                File.Move(name + ".part", name, overwrite: true);
            }
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"{folder}: cannot be written: {broken.Message}");
        }
    }

    private static (long Term, string Key, string Json) WriteOf(EntryBody entry)
    {
        var command = entry.Command!;
        var json = command.Type == "delete" ? "null" : Value(command.Value, command.ValueBase64);
        return (entry.Term, command.Key!, json);
    }

    private static string Value(string? text, string? base64) =>
        text is null ? PythonJson.Text(base64) : PythonJson.Value(text);
}
