using Akka.Actor;
using Akka.Event;

namespace Raft.Actors.Client;

/// <summary>
/// Callers that are answered together resume one after the other, and most of them call again at once. Each of those
/// calls would wake the node, or be a message on the network. So the gateway queues a mark before and after these
/// callers in the thread pool, and sends the calls between the two marks as one message.
/// <para>
/// A call thus waits for no timer and for no number of others, but only until the pool has started the rest of its
/// wave. Its own answer would have had to wait behind those anyway.
/// </para>
/// </summary>
/// <param name="queue">Passes a mark to <see cref="Passed"/>, after the work that waits in the thread pool now.</param>
/// <param name="send">Sends the calls that were held.</param>
internal sealed class CallerWaves(Action<CallerWaves.Mark> queue, Action send)
{
    /// <summary>For fewer callers, the marks cost more than they save.</summary>
    public const int LeastCallers = 8;

    private Wave? _latest;

    /// <summary>Whether a call should wait for the end of a wave, which is sure to come.</summary>
    public bool HoldsCalls => _latest is { HasEnded: false };

    /// <summary>Answers some callers, as a wave if they are enough.</summary>
    public void Answer(int callers, Action answerAll)
    {
        var wave = callers < LeastCallers ? null : new Wave();
        if (wave is not null)
            queue(new(wave, IsEnd: false));
        try
        {
            answerAll();
        }
        finally
        {
            if (wave is not null)
                queue(new(wave, IsEnd: true));
        }
    }

    /// <summary>Different threads pass the marks on, so an end can overtake its beginning.</summary>
    public void Passed(Mark mark)
    {
        if (mark.IsEnd)
        {
            mark.Wave.HasEnded = true;
            send();
        }
        else if (!mark.Wave.HasEnded)
            _latest = mark.Wave;
    }

    public sealed class Wave
    {
        public bool HasEnded { get; set; }
    }

    public sealed record Mark(Wave Wave, bool IsEnd) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
