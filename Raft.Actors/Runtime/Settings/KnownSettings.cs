using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Raft.Actors.Configuration;

/// <summary>
/// The settings under <c>raft.</c>: those that the reference files list, each with its default.
/// </summary>
/// <param name="reference">The reference configuration, from its root.</param>
internal sealed class KnownSettings(Config reference)
{
    private const string Root = "raft";

    private readonly HoconValue _reference = reference.GetValue(Root);

    /// <summary>
    /// Finds an unknown key, a key without its prefix, a value in place of a section, and a section in place of a
    /// value. Returns the problem, or null.
    /// </summary>
    /// <param name="path">The segments of the key.</param>
    /// <param name="isSection">Whether the user wrote a section; null if the text does not show it.</param>
    public string? ProblemOf(IReadOnlyList<string> path, bool? isSection)
    {
        var name = string.Join('.', path);
        if (path[0] != Root)
            return Child(_reference, path[0]) is null ? null : $"write {Root}.{name} (a variable needs another name)";
        var node = _reference;
        for (var depth = 1; depth < path.Count; depth++)
        {
            if (IsOpen(node))
                return null;
            if (!node.IsObject())
                return $"{string.Join('.', path.Take(depth))} is one value, not a section";
            if (Child(node, path[depth]) is not { } child)
                return RemovedSettings.ProblemOf(string.Join('.', path.Take(1..(depth + 1))).Equals)
                    ?? NoSuch(name, Names(_reference, Root));
            node = child;
        }

        return (node.IsObject(), isSection) switch
        {
            (true, false) => $"is a section, {name} {{ {string.Join(", ", node.GetObject().Items.Keys)} }}, "
                + "not one value",
            (false, true) => "is one value, not a section",
            _ => null,
        };
    }

    private static string NoSuch(string name, IEnumerable<string> known) => Spelling.Nearest(name, known) is { } meant
        ? $"there is no such setting; did you mean {meant}?"
        : "there is no such setting";

    /// <summary>Whether the user chooses the keys: of a map such as raft.members, or of a plug-in.</summary>
    public static bool IsOpen(HoconValue node) =>
        node.IsObject() && (node.GetObject().Items.Count == 0 || node.GetObject().Items.ContainsKey("class"));

    private static HoconValue? Child(HoconValue node, string key) =>
        node.IsObject() && node.GetObject().Items.TryGetValue(key, out var child) ? child : null;

    private static IEnumerable<string> Names(HoconValue node, string path) => node.IsObject() && !IsOpen(node)
        ? node.GetObject().Items.SelectMany(item => Names(item.Value, $"{path}.{item.Key}")).Prepend(path)
        : [path];
}
