namespace Raft.Actors.Machines;

/// <summary>
/// Describes how a <see cref="RaftMachine{TState}"/> converts the messages of its predecessor. A command, query or
/// effect that keeps its stored name and its fields needs no conversion. Any other one does if it can still arrive
/// after the activation: from a pending timer or effect, or from a client that still runs the old release.
/// </summary>
/// <remarks>
/// A conversion must be deterministic, like the handler of a command. It can read the new <c>State</c>, for example to
/// look up an id.
/// </remarks>
public sealed class RaftSuccession
{
    private readonly Dictionary<Type, MessageConverter> _converters = [];
    private bool _isClosed;

    internal RaftSuccession(IImmutableMachine previous, Func<object, object?> state) =>
        (Previous, State) = (previous, state);

    internal IImmutableMachine Previous { get; }

    internal Func<object, object?> State { get; }

    internal TimeSpan? ActivatesAfter { get; private set; }

    /// <summary>
    /// Converts a command, a query or an effect of the previous version: those of pending timers and effects at the
    /// activation, and afterwards those that clients and running effects still send.
    /// </summary>
    /// <param name="message">Returns the message of this version. Its reply must have the shape of the old one.</param>
    /// <exception cref="InvalidOperationException">The old type has a conversion already.</exception>
    public RaftSuccession Convert<TOld, TNew>(Func<TOld, TNew> message)
        where TOld : notnull
        where TNew : notnull
    {
        ArgumentNullException.ThrowIfNull(message);
        return Add(new(typeof(TOld), typeof(TNew), old => message((TOld)old), null));
    }

    /// <summary>Converts a command or a query whose reply has changed too.</summary>
    /// <param name="request">Returns the request of this version.</param>
    /// <param name="reply">Converts its reply back, for the client that has sent the old request.</param>
    /// <exception cref="InvalidOperationException">The old type has a conversion already.</exception>
    public RaftSuccession Convert<TOld, TNew, TNewReply, TOldReply>(
        Func<TOld, TNew> request, Func<TNewReply, TOldReply> reply)
        where TOld : IRaftRequest
        where TNew : IRaftRequest
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(reply);
        var back = new MessageConverter(typeof(TNewReply), typeof(TOldReply), value => reply((TNewReply)value), null);
        return Add(new(typeof(TOld), typeof(TNew), old => request((TOld)old), back));
    }

    /// <summary>
    /// Lets the leader activate this version by itself when all members run it. You cannot roll back afterwards.
    /// </summary>
    /// <param name="after">
    /// How long the leader waits from then on. A new leader begins to wait again, so keep it short.
    /// </param>
    public RaftSuccession ActivateAutomatically(TimeSpan after = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(after, TimeSpan.Zero);
        CheckIsOpen();
        ActivatesAfter = after;
        return this;
    }

    /// <summary>The constructor has ended. Returns the conversions by their old types.</summary>
    internal IReadOnlyDictionary<Type, MessageConverter> Close()
    {
        _isClosed = true;
        return _converters;
    }

    private RaftSuccession Add(MessageConverter converter)
    {
        CheckIsOpen();
        return _converters.TryAdd(converter.From, converter)
            ? this
            : throw new InvalidOperationException($"{converter.From.Name} has a conversion already");
    }

    private void CheckIsOpen()
    {
        if (_isClosed)
            throw new InvalidOperationException("Only the constructor of a state machine can describe its succession");
    }
}

/// <summary>A user's conversion from one type to another.</summary>
/// <param name="From">The type of its argument.</param>
/// <param name="To">The type of its result.</param>
/// <param name="Run">The user's function.</param>
/// <param name="Reply">Converts the reply in the other direction, or null.</param>
internal sealed record MessageConverter(Type From, Type To, Func<object, object?> Run, MessageConverter? Reply);
