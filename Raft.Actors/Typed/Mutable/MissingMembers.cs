using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The members that the stored data of one machine really lacks, with the values that Akka gives them when it reads
/// that data. Akka's JSON names the class of each object, so this includes classes that no declared type leads to. A
/// member whose value differs from object to object has no default to keep. Any thread may use this class.
/// </summary>
internal sealed class MissingMembers(AkkaFormat format)
{
    private readonly ConcurrentDictionary<string, StoredClass?> _byName = new();
    private ImmutableDictionary<string, MemberDefault> _found = ImmutableDictionary<string, MemberDefault>.Empty;
    private int _revision;

    /// <summary>The first value of each, by its path. It only grows, up to the members of the program.</summary>
    public ImmutableDictionary<string, MemberDefault> Found => Volatile.Read(ref _found);

    /// <summary>Changes after <see cref="Found"/> has changed.</summary>
    public int Revision => Volatile.Read(ref _revision);

    /// <summary>Goes through a command or a state that Akka's JSON has read.</summary>
    public void FindIn(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new() { MaxDepth = int.MaxValue });
        var (outer, open) = (new Stack<OpenObject>(), default(OpenObject));
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType == JsonTokenType.StartObject)
                {
                    outer.Push(open);
                    open = new((int)reader.TokenStartIndex, null, null);
                }
                else if (reader.TokenType == JsonTokenType.EndObject)
                {
                    if (open is { Type: { } type, Unseen: { Count: > 0 } missing })
                        Note(missing, type, json[open.Start..(int)reader.BytesConsumed]);
                    open = outer.Pop();
                }
                else if (reader.TokenType == JsonTokenType.PropertyName && open.Unseen is { } unseen)
                    CrossOut(ref reader, unseen);
                else if (reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("$type"u8)
                    && reader.Read() && ClassOf(reader.GetString() ?? "") is { } stored)
                    open = new(open.Start, stored.Type, [.. stored.Members]);
            }
        }
        catch (Exception unusual) when (unusual is JsonException or InvalidOperationException)
        {
            // Only a user's converter writes such JSON, and then it decides what is stored.
        }
    }

    private static void CrossOut(ref Utf8JsonReader name, List<AkkaMember> unseen)
    {
        for (var at = unseen.Count - 1; at >= 0; at--)
        {
            if (name.ValueTextEquals(unseen[at].Name))
                unseen.RemoveAt(at);
        }
    }

    /// <summary>Reads a copy of the object, because the machine may change its own.</summary>
    private void Note(List<AkkaMember> missing, Type type, ReadOnlySpan<byte> stored)
    {
        missing.RemoveAll(IsSettled);
        if (missing.Count == 0)
            return;
        var json = Encoding.UTF8.GetString(stored);
        var read = AkkaDefaults.Reading(format, json, type);
        // A part of it may refuse the null that it gets here for a reference to an object elsewhere.
        if (!missing.Exists(member => member.MayDependOnData) && read.Value is null)
            read = AkkaDefaults.Reading(format, json = "{}", type);
        var again = AkkaDefaults.Reading(format, json, type);
        foreach (var member in missing)
        {
            if (!Found.ContainsKey(member.Path) && member.DefaultIn(read, again) is { } value
                && ImmutableInterlocked.TryAdd(ref _found, member.Path, value))
                Interlocked.Increment(ref _revision);
            else if (!IsSettled(member) && Found.TryGetValue(member.Path, out var first)
                && member.DefaultIn(read)?.IsEditOf(first.Json) == true
                && ImmutableInterlocked.TryUpdate(ref _found, member.Path, first with { IsUsed = false }, first))
                Interlocked.Increment(ref _revision);
        }
    }

    /// <summary>Whether further objects can tell nothing new about a member.</summary>
    private bool IsSettled(AkkaMember member) => Found.TryGetValue(member.Path, out var first)
        && !(member.MayDependOnData && first is { IsSteady: true, IsUsed: true });

    private StoredClass? ClassOf(string name)
    {
        if (_byName.TryGetValue(name, out var known))
            return known;
        try
        {
            var type = Type.GetType(name, throwOnError: true)!;
            known = new(type, AkkaDefaults.MembersOf(format, type));
        }
        catch (Exception unusual) when (unusual is not OutOfMemoryException)
        {
            // Only a user's converter can read this class, and then it decides what is stored.
        }

        if (_byName.Count < AkkaDefaults.MostTypes)
            _byName[name] = known;
        return known;
    }

    private sealed record StoredClass(Type Type, AkkaMember[] Members);

    /// <summary>An object of the JSON whose end the reader has not reached.</summary>
    private readonly record struct OpenObject(int Start, Type? Type, List<AkkaMember>? Unseen);
}
