// Reads an event pattern and then events, one JSON text a line, and prints for each event whether it matches.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import software.amazon.event.ruler.Machine;

class MatchEvents {
    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        Machine machine = Machine.builder().build();
        machine.addRule("rule", input.readLine());
        for (String event = input.readLine(); event != null; event = input.readLine())
            System.out.println(!machine.rulesForJSONEvent(event).isEmpty());
    }
}
