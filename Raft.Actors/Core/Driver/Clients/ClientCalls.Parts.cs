using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Handles large answers, which the client fetches from the node in parts. Sessions keep only small results, so a retry
/// of the same command may get <see cref="CommandAnswer.Forgotten"/> while the real result is still arriving. During a
/// transfer, answers without a result are therefore ignored, and the call is resent only if the transferring node goes
/// silent.
/// </summary>
internal sealed partial class ClientCalls
{
    /// <summary>Handles the answer of a node on another machine.</summary>
    /// <param name="answer">The answer, perhaps an <see cref="AnswerOffer"/>.</param>
    /// <param name="node">Identifies the node that sent it.</param>
    /// <param name="now">The time.</param>
    public void Receive(ClientReturn answer, object node, TimeSpan now)
    {
        if (answer.Answer is not AnswerOffer offer || parts is null)
            Receive(answer, now);
        else if (!_calls.TryGetValue(answer.Call, out var call))
            parts.Decline(node, offer);
        else
        {
            call.Answered();
            call.MayBeApplied();
            parts.Begin(call.Number, node, offer, now);
            EndTransfers(now);
        }
    }

    /// <summary>Handles a part of an answer.</summary>
    public void Receive(AnswerPart part, object node, TimeSpan now)
    {
        parts?.Receive(node, part, now);
        EndTransfers(now);
    }

    private bool LosesToTransfer(PendingCall call, ClientAnswer answer) => parts?.Has(call.Number) == true
        && answer is not (CommandAnswer.Committed or CommandAnswer.Failed or ReadAnswer.Value);

    private bool IsArriving(PendingCall call, TimeSpan now) =>
        parts?.IsAlive(call.Number, now - settings.Overdue) == true;

    private void EndTransfers(TimeSpan now)
    {
        if (parts is null)
            return;
        while (parts.TryTakeEnded(out var ended))
        {
            if (!_calls.TryGetValue(ended.Call, out var call))
                continue;
            if (ended.Answer is { } whole)
                Handle(call, whole, now);
            else
                TryAgain(call, new CommandAnswer.Unknown("the transfer of its large result has failed"), now);
        }

        if (parts.DueAt is { } at)
            WakeAt(at);
    }
}
