namespace Raft.Actors.Machines;

/// <summary>Runs the handlers of one class, and shows its node what the last applied entry has done.</summary>
internal abstract class HandlerHost(Handlers handlers)
{
    public Handlers Handlers { get; } = handlers;

    /// <summary>Logs the first exception of <see cref="Look"/>.</summary>
    public Action<string>? Warn { get; set; }

    /// <summary>The attempts of the effects while this node runs them, or null.</summary>
    public EffectAttempts? Attempts { get; set; }

    /// <summary>The name of the group, for the ids of effects.</summary>
    public string Group { get; set; } = "";

    /// <summary>The last applied entry. Any thread can read it.</summary>
    public abstract EntryStep Applied { get; }

    /// <summary>What the feeds get of that entry.</summary>
    public abstract IFeedStep Shown { get; }

    /// <summary>Calls a member of the user that reads the state. Its exception would stop all nodes.</summary>
    public TResult Look<T, TResult>(string member, T argument, Func<T, TResult> look, TResult otherwise)
    {
        using var scope = ToLook();
        try
        {
            return look(argument);
        }
        catch (Exception broken)
        {
            Warn?.Invoke(
                $"{member} throws, so the node uses {otherwise} instead. Correct it: {Protocol.PlainText.Of(broken)}");
            Warn = null;
            return otherwise;
        }
    }

    /// <summary>Answers a query that no handler is registered for.</summary>
    protected ReadOnlyMemory<byte> AnswerWithoutHandler(ReadOnlyMemory<byte> query) => EffectAttempts.IsQuery(query)
        ? Attempts?.Answer(query) ?? TypedBytes.Refusal("this node runs no effects")
        : TypedBytes.Refusal($"the state machine has no handler for the query '{TypedBytes.NameIn(query)}'");

    /// <summary>Begins the scope of <see cref="Look"/>.</summary>
    protected abstract HandlerScope ToLook();
}
