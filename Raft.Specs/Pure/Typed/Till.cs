using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Typed;

/// <summary>A machine whose releases differ in what one command emits, and in the timer that it starts.</summary>
internal class Till : RaftMachine<long>
{
    /// <param name="emits">The effects of a purchase, as one letter each: c for a charge, m for a mail.</param>
    /// <param name="run">Carries out an effect. It gets its letter, the buyer and its id.</param>
    /// <param name="timer">The text of the timer's command and its delay, or null for no timer.</param>
    public Till(string emits, Action<string>? run = null, (string Text, int Hours)? timer = null) : base(0)
    {
        Command((Buy buy) =>
        {
            State++;
            foreach (var kind in emits)
                Emit(kind == 'c' ? new Charge(buy.Who) : new Mail(buy.Who));
            if (timer is var (text, hours))
                StartTimer(buy.Who, TimeSpan.FromHours(hours), new Buy(text));
        });
        Effect((Charge charge, RaftEffectRun attempt) => Run($"c {charge.Who.Trim()} {attempt.Id}"));
        Effect((Mail mail, RaftEffectRun attempt) => Run($"m {mail.Who.Trim()} {attempt.Id}"));

        Task<IAnyRaftCommand?> Run(string call)
        {
            run?.Invoke(call);
            return Task.FromResult<IAnyRaftCommand?>(null);
        }
    }

    [RaftType("buy")] public sealed record Buy(string Who) : IRaftCommand;
    [RaftType("charge")] public sealed record Charge(string Who) : IRaftEffect;
    [RaftType("mail")] public sealed record Mail(string Who) : IRaftEffect;
}
